// Package nfs exports the filesystems of pools through the node's own nfsd, with the
// node's own exportfs and mount.
//
// What keeps it safe (docs/explanation/fencing.md):
//   - a filesystem is exported to the addresses of its attachments, and to no network;
//   - each attachment has an fsid of its own, which stays as long as it does: handles
//     survive a restart of the node, and those of a fenced host stay dead whoever is
//     admitted later;
//   - what is exported stands in /etc/exports.d, because ZFS runs `exportfs -ra` whenever
//     somebody mounts a dataset, and that ends all other exports;
//   - exit codes of exportfs prove nothing: etab is read back.
package nfs

import (
	"context"
	"errors"
	"io/fs"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/agent/internal/export"
	"github.com/distort-io/distort/modules/agent/internal/host/command"
	"github.com/distort-io/distort/modules/agent/internal/host/lock"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Port is where nfsd listens.
const Port = 2049

// Files of the node.
const (
	exportsDir = "/etc/exports.d"
	etab       = "/var/lib/nfs/etab"
	mountTable = "/proc/1/mountinfo"
	threads    = "/proc/fs/nfsd/threads"
	clientsDir = "/proc/fs/nfsd/clients"
)

// Node is the machine outside of the agent's container. Paths are absolute; what is not
// there is fs.ErrNotExist.
type Node interface {
	command.Runner
	ReadFile(name string) (string, error)
	ReadDir(name string) ([]string, error)
	// Replace gives a file its text, all at once and durably.
	Replace(name, text string) error
	// Control writes to a file of the kernel.
	Control(name, text string) error
	// Remove removes a file or an empty directory, durably.
	Remove(name string) error
	// MakeDir makes a directory and its parents.
	MakeDir(name string) error
	// Chmod sets a mode, durably.
	Chmod(name string, mode fs.FileMode) error
}

// Server is the export.Backend of filesystems. The DevicePath of its volumes is the name
// of their dataset.
type Server struct {
	node Node
	// paths are locked while a call is in the kernel, also after its caller gave up.
	paths *lock.Locks
	// Calls that wait together share one read of these tables, and must not modify it.
	exports func(context.Context) (map[string][]entry, error)
	mounts  func(context.Context) (map[string]mount, error)
	// flush empties the kernel's cache of exports, once for all calls that wait.
	flush func(context.Context) (command.Result, error)
}

var _ export.Backend = (*Server)(nil)

// New returns the server of a node.
func New(node Node) *Server {
	s := &Server{node: node, paths: lock.New("export")}
	s.exports, s.mounts = lock.Single(etab, s.readExports), lock.Single(mountTable, s.readMounts)
	s.flush = lock.Single("exportfs -f", func(ctx context.Context) (command.Result, error) {
		return node.Run(ctx, command.New("exportfs", "-f"))
	})
	return s
}

// Name implements export.Backend.
func (s *Server) Name() v1alpha1.TargetBackend { return v1alpha1.BackendNFS }

// Fresh implements export.Backend: nfsd forgets nothing while the node runs.
func (s *Server) Fresh(context.Context) (bool, error) { return false, nil }

// Revalidate implements export.Backend: clients ask for the size each time.
func (s *Server) Revalidate(context.Context, types.UID) error { return nil }

// Running reports whether the node's nfsd has threads.
func (s *Server) Running() (bool, error) {
	text, err := s.read(threads)
	count, _ := strconv.Atoi(strings.TrimSpace(text))
	return count > 0, err
}

// read takes a file that is not there for an empty one.
func (s *Server) read(name string) (string, error) {
	text, err := s.node.ReadFile(name)
	return text, unlessAbsent(err)
}

func unlessAbsent(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

func (s *Server) run(ctx context.Context, name string, args ...string) error {
	_, err := s.node.Run(ctx, command.New(name, args...))
	return err
}
