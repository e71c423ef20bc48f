package prepare

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/distort-io/distort/e2e/internal/lab/prepare/cache"
	"github.com/distort-io/distort/e2e/internal/lab/prepare/debian"
)

const (
	stepKindRoot = "kind-root"
	// kindTree is the root file system in the artifact of kindRootStep.
	kindTree = "tree"
)

// kindPackages are what kind's entrypoint, kubeadm and kubelet run in a node.
var kindPackages = []string{
	"systemd", "systemd-sysv", "containerd", "runc", "containernetworking-plugins", "iptables", "nftables", "iproute2", "kmod", "procps", "jq",
}

// kindSetup runs in the new root. A node is a privileged container, so the units
// that would configure the host's kernel, consoles and devices are masked.
const kindSetup = `
ln -s /usr/bin/containerd /usr/local/bin/containerd
rm -rf /etc/systemd/system/*.wants
systemctl enable containerd.service kubelet.service undo-mount-hacks.service
systemctl mask getty.target systemd-binfmt.service proc-sys-fs-binfmt_misc.automount systemd-modules-load.service \
  systemd-pstore.service systemd-remount-fs.service systemd-tmpfiles-setup.service systemd-logind.service
rm -f /usr/lib/sysctl.d/*.conf
echo ReadKMsg=no >> /etc/systemd/journald.conf
mkdir -p /etc/kubernetes/manifests /opt/cni
ln -s /usr/lib/cni /opt/cni/bin
ctr oci spec > /tmp/spec.json
jq '.hooks.createContainer = [{path: "/kind/bin/mount-product-files.sh"}] | del(.process.rlimits)' /tmp/spec.json > /etc/containerd/cri-base.json
rm /tmp/spec.json
`

// kindRootStep makes the counterpart of kind's base image: Debian's packages, and
// the entrypoint and units from kind's Go module.
func kindRootStep() Step {
	return Step{
		Name: stepKindRoot, Summary: "Debian " + release + " for a node of kind", Needs: []string{StepPackages}, Lane: LaneDebian, Keep: 1,
		Key: func(ctx context.Context, w *Workshop) (string, error) {
			files, err := kindFiles(ctx, w)
			if err != nil {
				return "", err
			}
			return cache.NewKey("kind-root 1").String("release", release).Strings("packages", kindPackages).
				String("setup", kindSetup).Tree(files, "*").Sum()
		},
		Build: buildKindRoot,
	}
}

func buildKindRoot(ctx context.Context, w *Workshop, dir string) error {
	sources, err := releaseSources()
	if err != nil {
		return err
	}
	files, err := kindFiles(ctx, w)
	if err != nil {
		return err
	}
	tree := filepath.Join(dir, kindTree)
	err = w.Run.Pipe(ctx, strings.NewReader(debian.Format(sources)), w.Run.Log, "mmdebstrap",
		"--mode=root", "--variant=essential", "--include="+strings.Join(kindPackages, ","), `--aptopt=Apt::Install-Recommends "false"`,
		"--dpkgopt=path-exclude=/usr/share/doc/*", "--dpkgopt=path-exclude=/usr/share/man/*", "--dpkgopt=path-exclude=/usr/share/locale/*",
		release, tree, "-")
	if err != nil {
		return err
	}
	if err := copyKindFiles(files, tree); err != nil {
		return fmt.Errorf("copy the files of kind's base image: %w", err)
	}
	return w.Run.Run(ctx, "chroot", tree, "sh", "-euc", kindSetup)
}

// kindFiles returns the directory with the files of the base image, in the version
// of kind's module that e2e/go.mod requires.
func kindFiles(ctx context.Context, w *Workshop) (string, error) {
	out, err := w.Run.In(filepath.Join(w.Repo, "e2e")).Output(ctx, "go", "list", "-f", "{{.Module.Dir}}", "sigs.k8s.io/kind/pkg/log")
	if err != nil {
		return "", err
	}
	return filepath.Join(strings.TrimSpace(out), "images", "base", "files"), nil
}

// copyKindFiles copies files into tree. A Go module keeps no file modes, so what is
// in a directory named bin becomes executable.
func copyKindFiles(files, tree string) error {
	source := os.DirFS(files)
	return fs.WalkDir(source, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		target := filepath.Join(tree, name)
		if entry.IsDir() {
			return os.MkdirAll(target, 0o755)
		}
		content, err := fs.ReadFile(source, name)
		if err != nil {
			return err
		}
		mode := fs.FileMode(0o644)
		if filepath.Base(filepath.Dir(name)) == "bin" {
			mode = 0o755
		}
		return os.WriteFile(target, content, mode)
	})
}
