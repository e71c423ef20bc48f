package stack

import (
	"context"
	"errors"
	"slices"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/node/relay"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
)

// Unstage writes everything back and takes all layers down. While the storage is away and the attachment
// lives it refuses, because a disconnect would drop what pods have written.
//
// It needs no staging record: the NQN follows from the volume, the rest from mount table and sysfs.
func (s *Stack) Unstage(ctx context.Context, path string) error {
	if err := s.useStagingPath(path); err != nil {
		return err
	}
	st, err := s.Observe()
	if err != nil {
		return err
	}
	if err := s.checkUnused(st); err != nil {
		return err
	}
	if neverUsed := s.found && !s.staged() && !st.AtPath; !neverUsed {
		if err := s.writeBack(ctx); err != nil {
			return err
		}
	}
	if s.replicated {
		if err := s.withLink(ctx, func() error { return holder{s}.close(ctx) }); err != nil {
			return layer.Errorf(layer.ErrAway, "%v", err)
		}
	}
	defer s.MarkMounts()
	if err := s.down(ctx, false, func() error { return s.Records.Delete(s.ID) }); err != nil {
		return err
	}
	holder{s}.leave(ctx)
	return nil
}

func (s *Stack) useStagingPath(path string) error {
	if s.found && s.path != path {
		elsewhere, err := s.Filesystems.MountsAt(s.path)
		if err != nil {
			return err
		}
		if len(elsewhere) > 0 {
			return layer.Errorf(layer.ErrConflict, "volume %s is staged at %s, not at %s", s.ID, s.path, path)
		}
	}
	mounts, err := s.mounts().OwnAt(path)
	s.path, s.dataset = path, s.dataset || slices.ContainsFunc(mounts, s.ServedAt)
	s.block = s.block && len(mounts) == 0
	return err
}

func (s *Stack) checkUnused(st *layer.State) error {
	inUse, err := s.mounts().Pods(st, s.path)
	if len(inUse) > 0 {
		return layer.Errorf(layer.ErrConflict, "volume %s is still mounted: %s", s.ID, inUse[0])
	}
	return err
}

// writeBack first sees that the storage answers. An unmount that waits for it cannot be interrupted,
// and would keep this process from ending.
func (s *Stack) writeBack(ctx context.Context) error {
	st, err := s.repairLink(ctx)
	if err != nil {
		return err
	}
	if away := s.probe(ctx, st); away != nil && s.waits(st, away) {
		if st, err = s.endIfDetached(ctx); err != nil {
			return err
		} else if st == nil {
			return layer.Errorf(layer.ErrAway, "volume %s stays staged until its storage is back, because it may have data to write: %v; "+
				"to discard that data, delete its VolumeAttachment", s.ID, away)
		}
	}
	if err := s.jobs.Stop(ctx, s.job()); err != nil {
		return err
	}
	return s.top().Flush(ctx, st)
}

// probe returns why the storage does not serve I/O now.
func (s *Stack) probe(ctx context.Context, st *layer.State) error {
	switch {
	case s.dataset && st.Mount.Path != "" && s.mounted().Silent(ctx, st.Mount.Path):
		return errors.New("the NFS server does not answer")
	case s.dataset || st.Away != nil:
		return st.Away
	}
	return s.links.Probe(ctx, st.Namespace)
}

// waits reports whether I/O waits for storage that is away for this reason, instead of failing.
func (s *Stack) waits(st *layer.State, away error) bool {
	switch {
	case s.dataset:
		return true
	case len(st.Blocks) == 0, st.FailsFast:
		return false
	case s.record.Params.FailsFast() && !s.replicated && st.Away != nil:
		return false // a mirror is left out, because it may have suspended the timeout
	}
	return st.Queue.Queueing || !errors.Is(away, unix.EIO)
}

// cut takes the lowest layer down, which fails all I/O of the stack for good. It is called with the lock of the link.
func (s *Stack) cut(ctx context.Context) error {
	if err := s.layers()[0].Down(ctx); err != nil {
		return err
	}
	if s.Relays != nil && s.block && !s.isRelayed() { // secondNode.leaveOrigin may have connected
		if err := s.Initiator.Disconnect(ctx, relay.Namespace(s.UID).NQN); err != nil {
			return err
		}
	}
	return holder{s}.stop(ctx)
}

// down takes all layers down, from the bottom up so that none waits for I/O, and then changes the record.
func (s *Stack) down(ctx context.Context, keepKey bool, record func() error) error {
	return s.withLink(ctx, func() error {
		if err := s.cut(ctx); err != nil {
			return err
		}
		if err := s.jobs.Stop(ctx, s.job()); err != nil {
			return err
		}
		for _, l := range s.upper() {
			if err := l.Down(ctx); err != nil {
				return err
			}
		}
		if err := s.release(ctx, keepKey); err != nil {
			return err
		}
		return record()
	})
}

// release removes the devices that have ended. keepKey keeps an encrypted volume ready for a new stack.
func (s *Stack) release(ctx context.Context, keepKey bool) error {
	if s.dataset {
		return nil
	}
	st, err := s.Observe()
	if err != nil {
		return err
	}
	mounts, err := s.Filesystems.Mounts()
	if err != nil {
		return err
	}
	shown := func(node string) bool {
		return slices.ContainsFunc(mounts, func(m filesystem.Mount) bool { return m.DeviceNode() == node })
	}
	if err := s.raw().Release(shown); err != nil {
		return err
	}
	if err := s.guard().Release(shown); err != nil {
		return err
	}
	if err := s.crypt().Release(ctx, st, shown, keepKey); err != nil {
		return err
	}
	return s.link().Release(shown)
}
