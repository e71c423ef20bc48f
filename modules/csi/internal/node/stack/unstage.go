package stack

import (
	"context"
	"errors"
	"slices"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/telemetry/step"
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
	if neverUsed := s.found && !s.staged() && !st.atPath; !neverUsed {
		if err := s.writeBack(ctx); err != nil {
			return err
		}
	}
	if s.replicated {
		mirrored{s}.close(ctx)
	}
	defer s.MarkMounts()
	return s.down(ctx, false, func() error { return s.Records.Delete(s.ID) })
}

func (s *Stack) useStagingPath(path string) error {
	if s.found && s.path != path {
		elsewhere, err := s.Filesystems.MountsAt(s.path)
		if err != nil {
			return err
		}
		if len(elsewhere) > 0 {
			return errorf(ErrConflict, "volume %s is staged at %s, not at %s", s.ID, s.path, path)
		}
	}
	mounts, err := s.ownMountsAt(path)
	s.path, s.dataset = path, s.dataset || slices.ContainsFunc(mounts, s.servedAt)
	s.block = s.block && len(mounts) == 0
	return err
}

func (s *Stack) checkUnused(st *State) error {
	inUse, err := s.pods(st)
	if len(inUse) > 0 {
		return errorf(ErrConflict, "volume %s is still mounted: %s", s.ID, inUse[0])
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
			return errorf(ErrAway, "volume %s stays staged until its storage is back, because it may have data to write: %v; "+
				"to discard that data, delete its VolumeAttachment", s.ID, away)
		}
	}
	if err := s.jobs.Stop(ctx, s.job()); err != nil {
		return err
	}
	return s.top().flush(ctx, st)
}

// probe returns why the storage does not serve I/O now.
func (s *Stack) probe(ctx context.Context, st *State) error {
	switch {
	case s.dataset && st.mount.Path != "" && s.silent(ctx, st.mount.Path):
		return errors.New("the NFS server does not answer")
	case s.dataset || st.Away != nil:
		return st.Away
	}
	return s.patiently(ctx, func(ctx context.Context) error { return s.read(ctx, st.namespace) })
}

// read probes the end of a device, and then its middle, so that one bad block does not count as an outage.
func (h *Host) read(ctx context.Context, d initiator.Device) error {
	err := h.Initiator.Probe(ctx, d)
	if errors.Is(err, unix.EIO) {
		d.Size /= 2
		return h.Initiator.Probe(ctx, d)
	}
	return err
}

// waits reports whether I/O waits for storage that is away for this reason, instead of failing.
func (s *Stack) waits(st *State, away error) bool {
	switch {
	case s.dataset:
		return true
	case len(st.blocks) == 0, s.record.Params.FailsFast() && st.Away != nil:
		return false
	}
	return st.queue.Queueing || !errors.Is(away, unix.EIO)
}

// flushDevice runs flush, unless the device fails.
func (s *Stack) flushDevice(ctx context.Context, st *State, flush func(context.Context) error) (err error) {
	if st.Away != nil {
		return nil
	}
	ctx, end := step.Begin(ctx, "flush")
	defer func() { end(err) }()
	if err = s.holding(ctx, st.namespace, func() error { return flush(ctx) }); errors.Is(err, unix.EIO) {
		s.Log.Error(err, "the device fails, and is disconnected as it is", "volume", s.ID)
		return nil
	}
	return err
}

// cut takes the link down, which fails all I/O of the stack for good. It is called with the lock of the link.
func (s *Stack) cut(ctx context.Context) error {
	layers := s.link()
	if s.dataset {
		layers = s.upper()
	}
	for _, l := range layers {
		if err := l.down(ctx); err != nil {
			return err
		}
	}
	return nil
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
			if err := l.down(ctx); err != nil {
				return err
			}
		}
		if err := s.release(ctx, keepKey); err != nil {
			return err
		}
		return record()
	})
}

// release removes the devices that have ended. One that a pod still has stays: its number would go to
// another volume, which the pod could then read. keepKey keeps an encrypted volume ready for a new stack.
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
	if err := (raw{s}).release(shown); err != nil {
		return err
	}
	if err := (crypt{s}).release(ctx, st, shown, keepKey); err != nil {
		return err
	}
	if err := (queue{s}).release(shown); err != nil || !s.replicated {
		return err
	}
	return s.mirrors.Release(s.handle(), shown)
}
