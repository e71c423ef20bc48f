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
	h.closeUnused(ctx)
	reducing, cancel := context.WithTimeout(ctx, h.Patience)
	defer cancel()
	if err := h.mirrors.Reduce(reducing); err != nil {
		h.Log.Error(err, "a replicated volume may hold up the shutdown")
	}
	queues, err := h.Mapper.List(queuePrefix)
	tops, noTops := h.Mapper.List(mirror.Prefix)
	err = errors.Join(err, noTops)
	for _, d := range slices.DeleteFunc(append(tops, queues...), func(d devmapper.Device) bool { return !d.Queueing }) {
		err = errors.Join(err, h.Mapper.SetQueueing(d.Name, false))
	}
	connections, failed := h.Initiator.FailFast(ctx, identity.IsHostNQN)
	if err = errors.Join(err, failed); err != nil {
		h.Log.Error(err, "some connections may hold up the shutdown")
	}
	h.Log.Info("connections give up soon", "connections", connections)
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
			s, err := h.Open(Volume{ID: r.VolumeHandle, UID: parsed.UID})
			if err != nil || !s.replicated || !s.staged() {
				return
			}
			if st, err := s.Observe(); err == nil && s.checkUnused(st) == nil && s.writeBack(ctx) == nil {
				mirrored{s}.close(ctx)
			}
		})
	}
}
