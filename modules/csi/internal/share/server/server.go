// Package server is the program in the pod of a shared volume's NFS server.
//
// It serves only while the volume completes writes, which a fenced node cannot. After a stall it starts nfsd again, so
// that clients whose leases have run out meanwhile claim their locks in a grace period. It exports to the volume's
// attachments, and fences those that end.
package server

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/go-logr/logr"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/nodekey"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/share"
	"github.com/distort-io/distort/modules/csi/internal/share/throttle"
)

// NFS is the kernel's server; nfsd.Server is one, and describes the methods.
type NFS interface {
	Export([]share.Export) error
	Start(ctx context.Context, clients []string, writes *throttle.Limiter) (<-chan struct{}, error)
	Expire(except []string) error
	Silence() error
	Stop() error
}

// Parts are what a server needs of its volume and its node.
type Parts struct {
	NFS  NFS
	Disk Disk
	// Key is stored on the volume, so each server of the volume derives the same exports.
	Key *nodekey.Key
}

// Server serves one volume.
type Server struct {
	// Node is where it runs.
	Node string
	// Open is repeated until it succeeds.
	Open        func(context.Context) (Parts, error)
	Attachments Attachments
	Log         logr.Logger

	admission *admission
}

// retryPause follows each failure.
const retryPause = 2 * time.Second

// Run serves until ctx ends. It outlasts every failure, since kubelet would wait for up to five minutes before a restart.
func (s *Server) Run(ctx context.Context) {
	s.admission = newAdmission(s.Attachments, s.Log)
	var running sync.WaitGroup
	defer running.Wait()
	running.Go(func() { s.admission.run(ctx) })

	var parts Parts
	s.repeat(ctx, func() (err error) {
		parts, err = s.Open(ctx)
		return err
	})
	for ctx.Err() == nil {
		s.repeat(ctx, func() error { return s.serve(ctx, parts) })
	}
}

// repeat calls a step until it succeeds or ctx ends, and reports its failures.
func (s *Server) repeat(ctx context.Context, step func() error) {
	for ctx.Err() == nil {
		err := step()
		if err == nil {
			return
		}
		s.report(err)
		pause(ctx, retryPause)
	}
}

// serve runs nfsd once. It returns nil when ctx ends, and when the volume gets its first write limit or loses its last.
func (s *Server) serve(ctx context.Context, parts Parts) error {
	if err := parts.Disk.Write(); err != nil {
		return fmt.Errorf("the volume takes no writes: %w", err)
	}
	clients, complete := s.admission.awaitExports(ctx, parts)
	if !complete {
		return nil
	}
	writes := s.admission.limits.limiter
	limited, switched := writes.Active()
	if !limited {
		writes = nil
	}
	trackerEnded, err := parts.NFS.Start(ctx, clients, writes)
	if err != nil {
		return errors.Join(fmt.Errorf("start nfsd: %w", err), parts.NFS.Stop())
	}
	s.report(nil)
	if err = awaitEnd(ctx, parts.Disk, trackerEnded, switched); err != nil {
		err = errors.Join(err, parts.NFS.Silence())
		s.report(err)
		_ = parts.Disk.Write() // a volume that has failed holds up no thread
	}
	return errors.Join(err, parts.NFS.Stop())
}

// awaitEnd returns why the server must go silent, or nil when ctx has ended or restart is closed, and the volume has answered a write since.
// nfsd is stopped only after such an answer, because a stop that waits for the volume blocks the node's other servers.
func awaitEnd(ctx context.Context, disk Disk, trackerEnded, restart <-chan struct{}) error {
	watching, stop := context.WithCancel(context.WithoutCancel(ctx))
	defer stop()
	lastWrite := make(chan error, 1)
	go func() {
		select {
		case <-watching.Done():
			return
		case <-ctx.Done():
		case <-restart:
		}
		lastWrite <- disk.Write()
	}()
	select {
	case <-trackerEnded:
		return errors.New("nfsdcld has ended")
	case err := <-lastWrite:
		return err
	case err := <-watchDisk(watching, disk):
		return err
	}
}

// report tells the clients' attachments that the server serves, or why it does not.
func (s *Server) report(failure error) {
	status := v1alpha1.NFSServerStatus{Node: s.Node, Since: metav1.Now().Rfc3339Copy()}
	if failure != nil {
		status.Error = fmt.Sprintf("%.*s", v1alpha1.MaxStageFailure, failure)
	}
	if !s.admission.setStatus(status) {
		return
	}
	if failure != nil {
		s.Log.Error(failure, "not serving")
	} else {
		s.Log.Info("serving")
	}
}

func pause(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}
