package baselayer

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const (
	// defaultMirror is Debian's own archive.
	defaultMirror = "http://deb.debian.org/debian"
	// defaultKeyring is where the package debian-archive-keyring has its keys.
	defaultKeyring = "/usr/share/keyrings/debian-archive-keyring.gpg"
)

// sources takes only contrib of the backports, so that ZFS and its own libraries
// come from there and everything else from the stable release.
const sources = `deb [signed-by=%[1]s target=Packages] %[2]s bookworm main
deb [signed-by=%[1]s target=Packages] %[2]s-security bookworm-security main
deb [signed-by=%[1]s target=Packages] %[2]s bookworm-backports contrib
`

// config is read after the host's configuration. It keeps the host's proxies and
// replaces its state, sources, pins and hooks.
const config = `#clear APT::Update;
#clear APT::Architectures;
#clear APT::Default-Release;
#clear DPkg;
APT::Architecture "%[2]s";
APT::Architectures { "%[2]s"; };
APT::Sandbox::User "%[3]s";
Acquire::Retries "2";
Acquire::http::Timeout "20";
Dir::Etc::sourcelist "%[1]s/sources.list";
Dir::Etc::sourceparts "%[1]s/none";
Dir::Etc::preferences "%[1]s/none/preferences";
Dir::Etc::preferencesparts "%[1]s/none";
Dir::State "%[1]s";
Dir::State::lists "%[1]s/lists";
Dir::State::status "%[1]s/status";
Dir::Cache "%[1]s";
Dir::Cache::pkgcache "pkgcache.bin";
Dir::Cache::srcpkgcache "srcpkgcache.bin";
`

// library matches the names of library packages in a list of dependencies.
var library = regexp.MustCompile(`[:,] (z?lib[^ ,\n]+)`)

// archive is a Debian archive as apt sees it, with all state in dir.
type archive struct{ dir string }

func checkApt(keyring string) error {
	for _, program := range []string{"apt-get", "dpkg-deb"} {
		if _, err := exec.LookPath(program); err != nil {
			return fmt.Errorf("%s is not in the PATH: the bases of the images are Debian packages; install apt and dpkg, or build on Debian or Ubuntu", program)
		}
	}
	if _, err := os.Stat(keyring); err != nil {
		return fmt.Errorf("cannot verify Debian's packages: install the package debian-archive-keyring, or name its keyring in DEBIAN_KEYRING: %w", err)
	}
	return nil
}

func openArchive(ctx context.Context, dir, mirror, keyring, arch string) (archive, error) {
	for _, folder := range []string{"lists/partial", "none"} {
		if err := os.MkdirAll(filepath.Join(dir, folder), 0o755); err != nil {
			return archive{}, err
		}
	}
	// Only root's apt changes its user, to one that could not write to dir.
	sandbox := "root"
	if current, err := user.Current(); err == nil {
		sandbox = current.Username
	}
	for name, text := range map[string]string{
		"status":       "",
		"sources.list": fmt.Sprintf(sources, keyring, strings.TrimRight(mirror, "/")),
		"apt.conf":     fmt.Sprintf(config, dir, arch, sandbox),
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			return archive{}, err
		}
	}
	a := archive{dir: dir}
	if err := a.apt(ctx, dir, "update", "--error-on=any"); err != nil {
		return archive{}, fmt.Errorf("cannot read the Debian mirror %s; check the network, or name another mirror in DEBIAN_MIRROR: %w", mirror, err)
	}
	return a, nil
}

// download returns the files of the packages and of the libraries that they
// need. Other dependencies serve maintainer scripts and tools that we do not run.
func (a archive) download(ctx context.Context, packages []string) ([]string, error) {
	dir, err := os.MkdirTemp(a.dir, "debs-")
	if err != nil {
		return nil, err
	}
	if err := a.apt(ctx, dir, append([]string{"download"}, packages...)...); err != nil {
		return nil, err
	}
	debs, err := debsIn(dir, "")
	if err != nil {
		return nil, err
	}
	var libraries []string
	for _, deb := range debs {
		depends, err := output(exec.CommandContext(ctx, "dpkg-deb", "--field", deb, "Depends", "Pre-Depends"))
		if err != nil {
			return nil, err
		}
		for _, match := range library.FindAllSubmatch(depends, -1) {
			// ICU would be half of a base, and serves only xfs_scrub, which is left out.
			if name := string(match[1]); !strings.HasPrefix(name, "libicu") {
				libraries = append(libraries, name)
			}
		}
	}
	needed := filepath.Join(dir, "libraries")
	if err := os.MkdirAll(filepath.Join(needed, "partial"), 0o755); err != nil {
		return nil, err
	}
	install := []string{"-o", "Dir::Cache::archives=" + needed, "install", "--download-only", "--no-install-recommends"}
	if err := a.apt(ctx, dir, append(install, libraries...)...); err != nil {
		return nil, err
	}
	more, err := debsIn(needed, "lib", "zlib")
	return append(debs, more...), err
}

// debsIn returns the packages in dir whose names have one of the prefixes, sorted.
func debsIn(dir string, prefixes ...string) ([]string, error) {
	entries, err := os.ReadDir(dir)
	var debs []string
	for _, entry := range entries {
		name := entry.Name()
		if strings.HasSuffix(name, ".deb") && slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(name, p) }) {
			debs = append(debs, filepath.Join(dir, name))
		}
	}
	return debs, err
}

func (a archive) apt(ctx context.Context, dir string, args ...string) error {
	cmd := exec.CommandContext(ctx, "apt-get", append([]string{"-qq", "-c", filepath.Join(a.dir, "apt.conf")}, args...)...)
	cmd.Dir = dir
	_, err := output(cmd)
	return err
}

// output runs cmd and returns its standard output. Its standard error is part of the error.
func output(cmd *exec.Cmd) ([]byte, error) {
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s: %w\n%s", cmd.Args[0], err, bytes.TrimSpace(stderr.Bytes()))
	}
	return out, nil
}
