package images

import (
	"bytes"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/distort-io/distort/hack/tools/internal/baselayer"
)

// toolRuns are command lines that must succeed in each base, in this order, on
// the empty files /disk and /xfs. The CSI driver mounts with system calls.
var toolRuns = map[string][]string{
	"agent": {
		"sfdisk /disk", "sfdisk --json /disk", "partx --show /disk", "blkid -p /disk", "wipefs -J /disk",
		"modprobe --version", "nsenter --version", "lvm version", "dmsetup help", "thin_check -V", "thin_delta -V", "zfs --help", "zpool --help",
	},
	"csi": {
		"mkfs.ext4 /disk 16M", "e2fsck -n -f /disk", "resize2fs /disk 32M", "blkid -p /disk",
		"mkfs.xfs /xfs", "xfs_repair -n /xfs", "xfs_growfs -V", "modprobe --version",
	},
}

// hostTools are run in the namespaces of the host, and are in no image.
var hostTools = map[string][]string{"agent": {"exportfs", "mount", "umount"}}

// TestToolsWorkInTheirBases needs the Debian mirror unless the bases are cached.
func TestToolsWorkInTheirBases(t *testing.T) {
	if _, err := exec.LookPath("apt-get"); err != nil {
		t.Skip("the bases need apt")
	}
	if out, err := inRoot("/", "/bin/true").CombinedOutput(); err != nil {
		t.Skipf("the tools need a user namespace: %v %s", err, out)
	}
	cache, err := baselayer.CacheFromEnvironment(t.Output())
	check(t, err)
	b := Builder{Recipes: Recipes(), Architectures: []string{runtime.GOARCH}, Bases: cache}
	check(t, b.FillBases(t.Context()))
	for _, recipe := range b.Recipes {
		t.Run(recipe.Module, func(t *testing.T) {
			root := t.TempDir()
			check(t, exec.Command("tar", "-C", root, "-xf", cache.Path(recipe.base(), runtime.GOARCH)).Run())
			if bundle, err := os.ReadFile(filepath.Join(root, "etc/ssl/certs/ca-certificates.crt")); !bytes.Contains(bundle, []byte("BEGIN CERTIFICATE")) {
				t.Errorf("the base has no CA certificates: %v", err)
			}
			// ko's layer has these directories, and would replace a link of the same name.
			for _, dir := range []string{"var", "var/run"} {
				if target, err := os.Readlink(filepath.Join(root, dir)); err == nil {
					t.Errorf("/%s is a link to %s, which the image would lose", dir, target)
				}
			}
			// These are sparse. XFS needs 300 MiB.
			for _, name := range []string{"disk", "xfs"} {
				write(t, filepath.Join(root, name), "")
				check(t, os.Truncate(filepath.Join(root, name), 320*mebibyte))
			}
			// The XFS tools read the list of mounts.
			write(t, filepath.Join(root, "proc/self/mounts"), "")
			for _, line := range toolRuns[recipe.Module] {
				words := strings.Fields(line)
				cmd := inRoot(root, findTool(t, root, words[0]), words[1:]...)
				cmd.Stdin = strings.NewReader("label: gpt\n,1M\n")
				if out, err := cmd.CombinedOutput(); err != nil {
					t.Errorf("%s: %v\n%s", line, err, out)
				}
			}
		})
	}
}

func findTool(t *testing.T, root, name string) string {
	t.Helper()
	for _, dir := range filepath.SplitList(strings.TrimPrefix(searchPath, "PATH=")) {
		if _, err := os.Lstat(filepath.Join(root, dir, name)); err == nil {
			return filepath.Join(dir, name)
		}
	}
	t.Fatalf("%s is not in the image's %s", name, searchPath)
	return ""
}

func inRoot(root, program string, args ...string) *exec.Cmd {
	return &exec.Cmd{Path: program, Args: append([]string{program}, args...), Dir: "/", Env: []string{searchPath}, SysProcAttr: &syscall.SysProcAttr{
		Chroot: root, Cloneflags: syscall.CLONE_NEWUSER,
		UidMappings: []syscall.SysProcIDMap{{HostID: os.Getuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{HostID: os.Getgid(), Size: 1}},
	}}
}

// toolName matches the ways in which agent and CSI driver name a program that they run.
var toolName = regexp.MustCompile(`(?:command\.New\(|(?:runner\.Run|m\.run)\(ctx, |c\.Name, c\.Args = )"([\w.]+)"|return "([\w.]+)", (?:\[\]string|append\(args)`)

func TestEveryToolOfTheProgramsIsTried(t *testing.T) {
	for module, lines := range toolRuns {
		source, found := os.DirFS(filepath.Join("../../../../modules", module)), 0
		check(t, fs.WalkDir(source, ".", func(name string, _ fs.DirEntry, err error) error {
			if err != nil || !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") || strings.Contains(name, "test/") {
				return err
			}
			text, err := fs.ReadFile(source, name)
			for _, match := range toolName.FindAllStringSubmatch(string(text), -1) {
				found++
				tool := match[1] + match[2]
				if !slices.Contains(hostTools[module], tool) && !slices.ContainsFunc(lines, func(line string) bool { return strings.HasPrefix(line, tool+" ") }) {
					t.Errorf("modules/%s/%s runs %s: add it to toolRuns, and its package to the recipe", module, name, tool)
				}
			}
			return err
		}))
		if found == 0 {
			t.Errorf("toolName matches nothing in modules/%s", module)
		}
	}
}
