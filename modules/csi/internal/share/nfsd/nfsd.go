// Package nfsd runs the kernel's NFS server in the network namespace of this process, for one directory.
package nfsd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"sync"

	"github.com/go-logr/logr"
	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/share"
	"github.com/distort-io/distort/modules/csi/internal/share/layout"
	"github.com/distort-io/distort/modules/csi/internal/share/throttle"
)

const (
	port = 2049
	// A client that is silent for leaseSeconds loses a lock when another one asks for it. After a start, clients have
	// graceSeconds to claim their locks again. The grace period ends as soon as all have done so.
	leaseSeconds = 30
	graceSeconds = 45
)

// Options configure a Server.
type Options struct {
	layout.Dirs
	// Scratch is a directory that the server covers with its mounts.
	Scratch string
	Threads int
	Log     logr.Logger
}

// Server is nfsd with its exports and nfsdcld.
type Server struct {
	threads int
	log     logr.Logger
	// control is where the filesystem nfsd is mounted.
	control string
	exports *exports
	tracker *tracker
	// lifecycle keeps a start, a stop and the expiry of clients apart.
	lifecycle sync.Mutex
	// stopRelay is nil unless the writes are limited.
	stopRelay func()
}

// Open prepares a server, which does not listen yet. Its mounts last as long as the mount namespace.
func Open(ctx context.Context, o Options) (*Server, error) {
	at := func(name string) string { return filepath.Join(o.Scratch, name) }
	_ = unix.Unmount(o.Scratch, unix.MNT_DETACH) // what an earlier call has left
	if err := mountNew("tmpfs", o.Scratch, "mode=700"); err != nil {
		return nil, err
	}
	// The kernel loads its modules for these mounts.
	if err := errors.Join(mountNew("nfsd", at("nfsd"), ""), mountNew("rpc_pipefs", at("pipes"), "")); err != nil {
		return nil, fmt.Errorf("the node needs the kernel module nfsd: %w", err)
	}
	// A client can forge file handles for all of the filesystem. So paths on the volume are resolved before any client
	// is admitted, and the state is used through a mount that follows no symbolic link.
	if err := errors.Join(bind(o.Files, at("files")), bind(o.State, at("state"))); err != nil {
		return nil, err
	}
	const harmless = unix.MS_NOSYMFOLLOW | unix.MS_NODEV | unix.MS_NOEXEC | unix.MS_NOSUID | unix.MS_NOATIME
	if err := unix.Mount("", at("state"), "", unix.MS_REMOUNT|unix.MS_BIND|harmless, ""); err != nil {
		return nil, fmt.Errorf("restrict the mount of %s: %w", o.State, err)
	}
	table, err := openExports(ctx, at("root"), at("files"), o.Log)
	if err != nil {
		return nil, err
	}
	return &Server{
		threads: o.Threads, log: o.Log, control: at("nfsd"), exports: table,
		tracker: &tracker{pipes: at("pipes"), state: at("state")},
	}, nil
}

// StateDir is where the server's own files are, on the volume.
func (s *Server) StateDir() string { return s.tracker.state }

// Export makes these the only exports. Requests that have begun go on; Expire waits for them.
func (s *Server) Export(all []share.Export) error { return s.exports.set(all) }

// Start begins to serve, with a grace period for those of the named clients that the last server knew. The channel
// is closed if nfsdcld ends. Without a limiter the clients reach nfsd directly. After an error, Stop must be called too.
func (s *Server) Start(ctx context.Context, clients []string, writes *throttle.Limiter) (<-chan struct{}, error) {
	s.lifecycle.Lock()
	defer s.lifecycle.Unlock()
	if err := disableDelegations(); err != nil {
		return nil, err
	}
	ended, err := s.tracker.start(ctx, clients)
	if err != nil {
		return nil, err
	}
	// nfsd starts without nfsdcld if that does not answer within a second. No client may hear from such a server.
	if err := errors.Join(blockPort(port), blockPort(relayedPort)); err != nil {
		return nil, err
	}
	kernelPort := port
	if writes != nil {
		kernelPort = relayedPort
	}
	before := kernelThreads()
	for _, setting := range [][2]string{
		{"versions", "-2 -3 +4 -4.0 +4.1 +4.2"}, // a fence waits for the requests of a session, and NFS 4.0 has none
		{"nfsv4leasetime", strconv.Itoa(leaseSeconds)},
		{"nfsv4gracetime", strconv.Itoa(graceSeconds)},
		{"portlist", "tcp " + strconv.Itoa(kernelPort)},
		{"threads", strconv.Itoa(s.threads)},
	} {
		if err := writeControl(filepath.Join(s.control, setting[0]), setting[1]); err != nil {
			return nil, err
		}
	}
	if err := s.tracker.checkInUse(); err != nil {
		return nil, err
	}
	if err := joinPods(before); err != nil {
		s.log.Error(err, "the volume's read limits do not apply to this server")
	}
	if writes != nil {
		if s.stopRelay, err = startRelay(ctx, writes); err != nil {
			return nil, err
		}
	}
	return ended, openPort(port)
}

// Silence keeps all answers from the clients until the next Start. It does not wait for the volume.
func (s *Server) Silence() error {
	// The leases run out now. nfsdcld must not record that, or the clients could not claim their locks again.
	s.tracker.killWhenIdle()
	return blockPort(port)
}

// Stop returns when all threads have ended. It waits for the volume, and for no client. Meanwhile the kernel
// holds a lock that all servers of the node need.
func (s *Server) Stop() error {
	s.lifecycle.Lock()
	defer s.lifecycle.Unlock()
	defer s.tracker.stop()
	if s.stopRelay != nil {
		s.stopRelay()
		s.stopRelay = nil
	}
	return writeControl(filepath.Join(s.control, "threads"), "0")
}

func writeControl(path, value string) error {
	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = file.WriteString(value + "\n")
	return errors.Join(err, file.Close())
}

func mountNew(kind, dir, options string) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	if err := unix.Mount(kind, dir, kind, 0, options); err != nil {
		return fmt.Errorf("mount %s: %w", kind, err)
	}
	return nil
}

// bind creates the directories so that everybody can pass them, and only root can list them.
func bind(source, target string) error {
	if err := os.MkdirAll(target, 0o711); err != nil {
		return err
	}
	if err := unix.Mount(source, target, "", unix.MS_BIND, ""); err != nil {
		return fmt.Errorf("bind %s: %w", source, err)
	}
	return nil
}
