package node

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/csi/internal/node/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/staging"
)

// Attachments asks the control plane; attachment.Reader is one.
type Attachments interface {
	// Ended reports whether this node's attachment with this ID is known not to exist any more.
	Ended(ctx context.Context, volumeUID, attachmentID string) (bool, error)
}

// fencedPeriod is how often WatchFenced looks. It asks the API server only about storage that is away.
const fencedPeriod = 20 * time.Second

// nfsPatience is how long an NFS server may take to answer before it counts as away.
const nfsPatience = 10 * time.Second

// WatchFenced runs DisconnectFenced and AbandonFenced until ctx ends.
func (s *Server) WatchFenced(ctx context.Context, attachments Attachments) {
	var both sync.WaitGroup
	both.Go(func() {
		wait.UntilWithContext(ctx, func(ctx context.Context) { s.AbandonFenced(ctx, attachments, nfsPatience) }, fencedPeriod)
	})
	wait.UntilWithContext(ctx, func(ctx context.Context) { s.DisconnectFenced(ctx, attachments) }, fencedPeriod)
	both.Wait()
}

// AbandonFenced detaches the staging mounts of datasets whose server does not answer and whose attachment
// is gone. kubelet looks at the staging path before it unstages, and would wait there for ever.
func (s *Server) AbandonFenced(ctx context.Context, attachments Attachments, patience time.Duration) {
	records, _ := s.records.List() // Resume reports the unreadable ones
	var all sync.WaitGroup
	for _, r := range records {
		if r.State == staging.Staged && r.Identity == (initiator.Identity{}) {
			all.Go(func() {
				if err := s.abandonIfFenced(ctx, r, attachments, patience); err != nil {
					s.log.Error(err, "a dataset whose server does not answer could not be checked", "volume", r.VolumeHandle)
				}
			})
		}
	}
	all.Wait()
}

func (s *Server) abandonIfFenced(ctx context.Context, r staging.Record, attachments Attachments, patience time.Duration) error {
	v, err := parseVolume(r.VolumeHandle)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	mounts, err := s.filesystems.MountsAt(r.StagingPath)
	if err != nil || len(mounts) != 1 || !v.servedAt(mounts[0]) || s.answers(ctx, r.StagingPath, patience) {
		return err
	}
	if ended, err := attachments.Ended(ctx, v.handle.UID, r.AttachmentID); err != nil || !ended {
		return err
	}
	release, free := s.busy.TryAcquire(v.id)
	if !free {
		return nil
	}
	defer release()
	if now, found, err := s.records.Load(v.id); err != nil || !found || !now.SameStage(r) {
		return err
	}
	s.log.Info("abandoning a dataset whose attachment has ended; its pods must be restarted", "volume", v.id)
	// The mount is detached at once. The kernel may then wait for the server, while the volume must be free.
	ctx, cancel = context.WithTimeout(ctx, nfsPatience)
	defer cancel()
	if err := s.filesystems.Abandon(ctx, mounts[0].Path); ctx.Err() == nil {
		return err
	}
	return nil
}

// answers reports whether the filesystem answers in time, be it with an error.
func (s *Server) answers(ctx context.Context, path string, patience time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	_, err := s.filesystems.Usage(ctx, path)
	return !errors.Is(err, context.DeadlineExceeded)
}

// DisconnectFenced ends the connections that have no live path and whose attachment is gone, as after
// their volume has moved or their storage node was given up. No target will admit them again. Their I/O
// would wait for ever, and a pod that waits for it could not be stopped.
func (s *Server) DisconnectFenced(ctx context.Context, attachments Attachments) {
	paths, err := s.initiator.Paths(identity.IsHostNQN)
	if err == nil && !slices.ContainsFunc(paths, func(p initiator.Path) bool { return !p.Live() }) {
		return
	}
	records, _ := s.records.List() // Resume reports the unreadable ones
	for _, r := range records {
		if err := s.disconnectIfFenced(ctx, r, attachments); err != nil {
			s.log.Error(err, "a volume without a live path could not be checked", "volume", r.VolumeHandle)
		}
	}
}

// disconnectIfFenced does not take the volume, which an unmount that waits for its I/O may hold. It
// ends controllers by their host NQN and only while the record is the same, so a new stage keeps its own.
func (s *Server) disconnectIfFenced(ctx context.Context, r staging.Record, attachments Attachments) error {
	v, err := parseVolume(r.VolumeHandle)
	if err != nil || r.State != staging.Staged || len(s.deadPaths(v, r)) == 0 {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	if ended, err := attachments.Ended(ctx, v.handle.UID, r.AttachmentID); err != nil || !ended {
		return err
	}
	dead := s.deadPaths(v, r)
	if now, found, err := s.records.Load(v.id); err != nil || !found || !now.SameStage(r) || len(dead) == 0 {
		return err
	}
	s.log.Info("disconnecting a volume whose attachment has ended; its I/O fails, and its pods must be restarted", "volume", v.id)
	return s.initiator.Drop(ctx, volumeNQN(v), dead)
}

// deadPaths are the paths of a stage, if none of the volume's is live.
func (s *Server) deadPaths(v volume, r staging.Record) []initiator.Path {
	_, paths, _ := s.initiator.Observe(identityOf(v))
	if slices.ContainsFunc(paths, initiator.Path.Live) {
		return nil
	}
	return slices.DeleteFunc(paths, func(p initiator.Path) bool { return p.HostNQN != s.hostNQN(r) })
}
