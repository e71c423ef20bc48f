// Package fsgroup gives the files of a volume to a pod's fsGroup, as kubelet does. Unlike
// kubelet it accepts a filesystem that does not let root do so: an NFS export that squashes
// root, where kubelet fails at the first private directory and the pod never starts.
package fsgroup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"
	"syscall"
)

// Policy says who applies an fsGroup, and when.
type Policy string

// Policies. kubelet does not tell a driver the fsGroupChangePolicy of a pod.
const (
	// Kubelet applies it, by the policy of each pod.
	Kubelet Policy = "Kubelet"
	// Always has the driver check every file whenever a pod starts.
	Always Policy = "Always"
	// OnRootMismatch has it do so only when the root directory has another group or mode.
	OnRootMismatch Policy = "OnRootMismatch"
)

// ParsePolicy ignores letter case; empty means Kubelet.
func ParsePolicy(text string) (Policy, error) {
	for _, p := range []Policy{Kubelet, Always, OnRootMismatch} {
		if text == "" || strings.EqualFold(text, string(p)) {
			return p, nil
		}
	}
	return "", fmt.Errorf("want %s, %s or %s", Kubelet, Always, OnRootMismatch)
}

// Delegated reports whether the driver applies it.
func (p Policy) Delegated() bool { return p == Always || p == OnRootMismatch }

const (
	fileBits = 0o660
	dirBits  = 0o770 | fs.ModeSetgid
	// batch is how many names of a directory are in memory at a time.
	batch = 1024
)

// Apply gives everything below dir to the group, readable and writable. No symbolic link leads
// it out of dir, and files that are right already are not written.
func (p Policy) Apply(ctx context.Context, dir string, gid int) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return tolerate(err)
	}
	defer root.Close()
	info, err := root.Lstat(".")
	if err != nil || p == OnRootMismatch && matches(info, gid) {
		return tolerate(err)
	}
	// This changes nothing, and fails where nothing could be changed.
	if err := root.Lchown(".", -1, groupOf(info)); err != nil {
		return tolerate(err)
	}
	// The root comes last, so that a walk that was interrupted leaves a mismatch.
	if err := walk(ctx, root, gid); err != nil {
		return fmt.Errorf("apply fsGroup %d to %s: %w", gid, dir, err)
	}
	return change(root, ".", info, gid)
}

func walk(ctx context.Context, dir *os.Root, gid int) error {
	f, err := dir.Open(".")
	if err != nil {
		return tolerate(err)
	}
	defer f.Close()
	for {
		names, err := f.Readdirnames(batch)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return tolerate(err)
		}
		for _, name := range names {
			if err := errors.Join(ctx.Err(), visit(ctx, dir, name, gid)); err != nil {
				return err
			}
		}
	}
}

func visit(ctx context.Context, parent *os.Root, name string, gid int) error {
	info, err := parent.Lstat(name)
	if err != nil {
		return tolerate(err)
	}
	if info.IsDir() {
		dir, err := parent.OpenRoot(name)
		if err != nil {
			return tolerate(err)
		}
		if err := errors.Join(walk(ctx, dir, gid), dir.Close()); err != nil {
			return err
		}
	}
	return change(parent, name, info, gid)
}

func change(parent *os.Root, name string, info fs.FileInfo, gid int) error {
	if matches(info, gid) {
		return nil
	}
	if err := parent.Lchown(name, -1, gid); err != nil || info.Mode()&fs.ModeSymlink != 0 {
		return tolerate(err)
	}
	// Also restores setuid and setgid bits, which chown clears.
	return tolerate(parent.Chmod(name, wanted(info)))
}

func matches(info fs.FileInfo, gid int) bool {
	return groupOf(info) == gid && info.Mode() == wanted(info)
}

func wanted(info fs.FileInfo) fs.FileMode {
	if info.IsDir() {
		return info.Mode() | dirBits
	}
	return info.Mode() | fileBits
}

func groupOf(info fs.FileInfo) int {
	if st, ok := info.Sys().(*syscall.Stat_t); ok {
		return int(st.Gid)
	}
	return -1
}

// tolerate drops the errors of files that root may not change, or that another pod removed.
func tolerate(err error) error {
	for _, expected := range []error{fs.ErrPermission, fs.ErrNotExist, syscall.EROFS, syscall.ESTALE, syscall.EDQUOT} {
		if errors.Is(err, expected) {
			return nil
		}
	}
	return err
}
