package nfs

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"

	"github.com/distort-io/distort/modules/agent/internal/host/command"
)

// Host is the Node that this process runs on, by the root and the mount namespace of
// its process 1: nfsd exports what is mounted there.
type Host struct {
	runner    command.Runner
	root      *os.Root
	namespace string
}

var _ Node = (*Host)(nil)

// OpenHost returns the host whose procfs is mounted at proc.
func OpenHost(runner command.Runner, proc string) (*Host, error) {
	root, err := os.OpenRoot(filepath.Join(proc, "1", "root"))
	if err != nil {
		return nil, fmt.Errorf("open the root of the node: %w", err)
	}
	return &Host{runner: runner, root: root, namespace: filepath.Join(proc, "1", "ns", "mnt")}, nil
}

// Run implements Node.
func (h *Host) Run(ctx context.Context, c command.Cmd) (command.Result, error) {
	c.Name, c.Args = "nsenter", append([]string{"--mount=" + h.namespace, "--", c.Name}, c.Args...)
	return h.runner.Run(ctx, c)
}

// ReadFile implements Node.
func (h *Host) ReadFile(name string) (string, error) {
	text, err := h.root.ReadFile("." + name)
	return string(text), err
}

// ReadDir implements Node.
func (h *Host) ReadDir(name string) (names []string, err error) {
	err = h.with(name, os.O_RDONLY, func(f *os.File) error { names, err = f.Readdirnames(0); return err })
	return names, err
}

// Replace implements Node. What a crash leaves aside has a name that exportfs ignores.
func (h *Host) Replace(name, text string) error {
	if err := h.MakeDir(path.Dir(name)); err != nil {
		return err
	}
	aside := name + ".new"
	if err := h.with(aside, os.O_WRONLY|os.O_CREATE|os.O_TRUNC|os.O_SYNC, writing(text)); err != nil {
		return err
	}
	if err := h.root.Rename("."+aside, "."+name); err != nil {
		return err
	}
	return h.sync(path.Dir(name))
}

// Control implements Node.
func (h *Host) Control(name, text string) error { return h.with(name, os.O_WRONLY, writing(text)) }

// Remove implements Node.
func (h *Host) Remove(name string) error {
	if err := h.root.Remove("." + name); err != nil {
		return err
	}
	return h.sync(path.Dir(name))
}

// MakeDir implements Node.
func (h *Host) MakeDir(name string) error { return h.root.MkdirAll("."+name, 0o755) }

// Chmod implements Node.
func (h *Host) Chmod(name string, mode fs.FileMode) error {
	return h.with(name, os.O_RDONLY, func(f *os.File) error { return errors.Join(f.Chmod(mode), f.Sync()) })
}

func (h *Host) sync(name string) error { return h.with(name, os.O_RDONLY, (*os.File).Sync) }

func (h *Host) with(name string, flags int, do func(*os.File) error) error {
	f, err := h.root.OpenFile("."+name, flags, 0o644)
	if err != nil {
		return err
	}
	return errors.Join(do(f), f.Close())
}

func writing(text string) func(*os.File) error {
	return func(f *os.File) error {
		_, err := f.WriteString(text)
		return err
	}
}
