package stack

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/csi/internal/node/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror"
)

// FailFast prepares for the end of this node: from now on no I/O waits longer than seconds for a target
// that is lost. What is live stays live, and nothing that a pod uses is unmounted.
func (h *Host) FailFast(ctx context.Context) {
	h.prepareMirrors(ctx)
	ctx, cancel := context.WithTimeout(ctx, h.Patience)
	defer cancel()
	queues, err := h.Mapper.List(queuePrefix)
	tops, noTops := h.Mapper.List(mirror.Prefix)
	err = errors.Join(err, noTops)
	for _, d := range slices.DeleteFunc(append(tops, queues...), func(d devmapper.Device) bool { return !d.Queueing }) {
		err = errors.Join(err, h.Mapper.SetQueueing(d.Name, false))
	}
	connections, failed := h.Initiator.FailFast(ctx, identity.IsHostNQN)
	if err = errors.Join(err, failed, h.mirrors.FailHeld(ctx)); err != nil {
		h.Log.Error(err, "some connections may hold up the shutdown")
	}
	h.Log.Info("connections give up soon", "connections", connections)
}

// prepareMirrors needs the API server, which may be gone. So it leaves time for the rest before Talos kills the plugin,
// 10 s after SIGTERM.
func (h *Host) prepareMirrors(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, h.Patience*4/5)
	defer cancel()
	h.closeUnused(ctx)
	if err := h.mirrors.Reduce(ctx); err != nil {
		h.Log.Error(err, "a replicated volume may hold up the shutdown")
	}
}

// closeUnused stops the replicated volumes in order whose pods have ended, as in kubelet's graceful shutdown. kubelet
// may not get to unstage them. Their records stay, so a publish stages them again if the shutdown is cancelled.
func (h *Host) closeUnused(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, h.Patience/2)
	defer cancel()
	records, _ := h.Records.List() // one that cannot be read is treated as in use
	var closing sync.WaitGroup
	defer closing.Wait()
	for _, r := range records {
		closing.Go(func() {
			parsed, _ := handle.Parse(r.VolumeHandle)
			if s, err := h.Open(Volume{ID: r.VolumeHandle, UID: parsed.UID}); err == nil && s.replicated && s.staged() && s.unmountIfUnused(ctx) {
				mirrored{s}.close(ctx)
			}
		})
	}
}

// unmountIfUnused reports whether nothing has the volume open afterwards. The host's mounts do not tell: systemd removes
// them while containers still write through their own copies.
func (s *Stack) unmountIfUnused(ctx context.Context) bool {
	st, err := s.Observe()
	if err != nil || s.checkUnused(st) != nil || s.probe(ctx, st) != nil || st.atPath && s.Filesystems.Unmount(ctx, s.path) != nil {
		return false
	}
	open, err := s.Mapper.IsOpen(st.Device.Number)
	return err == nil && !open
}
