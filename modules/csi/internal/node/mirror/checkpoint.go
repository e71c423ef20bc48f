package mirror

import (
	"context"
	"errors"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/rand"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/async"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/legs"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/policy"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// A checkpoint has three steps. The storage nodes begin new counters. The holder then reads which areas of the gate have
// requests in flight, and records those areas with the checkpoint. Any other write has reached all members, or is counted
// by each replica that it reaches. So the holder pauses no I/O. A storage node does for a moment, to create its counters.

const (
	// samplePause is the least time between two samples of where pods write.
	samplePause = 15 * time.Second
	// checkpointPause follows a checkpoint that has failed.
	checkpointPause = 2 * time.Minute
)

// checkpoints takes the checkpoints of one volume. The volume's lock guards its fields.
type checkpoints struct {
	v *volume
	// atCheckpoint and atSample are the gate's counts at the last checkpoint and at the last sample. Either may be nil.
	atCheckpoint, atSample []uint64
	// requests is the number of the gate's writes and discards at the last sample. cold is true if that sample found nothing new.
	requests int64
	cold     bool
	// notBefore is the earliest time for the next sample.
	notBefore time.Time
	// taking is true while a checkpoint is on its way.
	taking bool
	// final is true once the node is going down, and the last checkpoint must stay.
	final bool
}

// renewIfDue begins a checkpoint in the background: one in each generation, and then whenever it pays.
func (c *checkpoints) renewIfDue(ctx context.Context, o *v1alpha1.VolumeMirror, gateDevice devmapper.Device) {
	s := c.v.file.Load()
	if c.taking || c.final || time.Now().Before(c.notBefore) {
		return
	}
	if !s.Serves() || !s.Complete || o.Spec.Replicas < 2 {
		return // a replica that is missing needs the old checkpoint
	}
	if s.Checkpointed == s.Generation {
		pays := c.takeSample(s, gateDevice)
		if !pays {
			return
		}
	}
	c.taking = true
	go c.renew(context.WithoutCancel(ctx), s)
}

// takeSample notes where pods have written since the last sample, and reports whether a new checkpoint pays.
func (c *checkpoints) takeSample(s *record.State, gateDevice devmapper.Device) (pays bool) {
	n := c.v.node
	c.notBefore = time.Now().Add(samplePause)
	activity, err := n.Mapper.Activity(gateDevice.Number)
	requests := activity.Writes + activity.Discards
	if err != nil || (c.cold && requests == c.requests) {
		return false // the counters need not be read
	}
	counters := n.devices.Counters(s)
	pays = policy.CheckpointPays(counters, c.atCheckpoint, c.atSample)
	c.requests = requests
	c.cold = policy.ChangedBytes(counters, c.atSample) == 0
	c.atSample = counters.Counts
	return pays
}

func (c *checkpoints) renew(ctx context.Context, s *record.State) {
	n := c.v.node
	limited, cancel := context.WithTimeout(ctx, 4*n.Timeout)
	defer cancel()
	err := c.take(limited, s.Holder, s.Members)
	_ = n.volumes.with(ctx, c.v.handle, func(*volume) error {
		c.taking = false
		if err != nil && !errors.Is(err, legs.ErrChanged) {
			c.v.log.Info("no checkpoint was taken, so more is compared after a crash", "reason", err.Error())
			c.notBefore = time.Now().Add(checkpointPause)
			c.cold = false
		}
		return nil
	})
}

// take takes a checkpoint of some members. It is called without the volume's lock, which a failover may need meanwhile.
func (c *checkpoints) take(ctx context.Context, holder string, members []record.Leg) error {
	const randomLength = 16
	n := c.v.node
	request := v1alpha1.CheckpointRequest{ID: holder + "-" + rand.String(randomLength)}
	if o := n.Objects.Watched(c.v.handle); o != nil && o.Status.Checkpoint != nil {
		request.Keep = o.Status.Checkpoint.ID
	}
	counting := make([]bool, len(members))
	var questions []func() error
	for i, leg := range members {
		questions = append(questions, func() (err error) {
			counting[i], err = n.Objects.Count(ctx, leg, request)
			return err
		})
	}
	if err := async.Together(questions...); err != nil {
		return err
	}
	taken := &v1alpha1.Checkpoint{ID: request.ID}
	for i, leg := range members {
		if counting[i] {
			taken.Replicas = append(taken.Replicas, leg.Name)
		}
	}
	return n.volumes.with(ctx, c.v.handle, func(v *volume) error { return v.checkpoints.record(ctx, members, taken) })
}

// record adds the busy ranges to a checkpoint for which the members' storage nodes are counting, and writes it to the object.
func (c *checkpoints) record(ctx context.Context, members []record.Leg, taken *v1alpha1.Checkpoint) error {
	v := c.v
	s := v.file.Load()
	if !s.Open() || c.final {
		return legs.ErrChanged
	}
	givenUp := func(leg record.Leg) bool { return !record.Has(s.Members, leg.Name) }
	if slices.ContainsFunc(members, givenUp) || !v.layout.Steady(s) {
		return legs.ErrChanged
	}
	counters := c.readBusyAreas(s)
	if counters.Area == 0 {
		return devmapper.ErrNotCounted
	}
	if !v.layout.Steady(s) {
		return legs.ErrChanged
	}
	taken.Busy = policy.BusyRanges(counters)
	if len(taken.Replicas) > 0 {
		if err := v.update(ctx, func(status *v1alpha1.VolumeMirrorStatus) { status.Checkpoint = taken }); err != nil {
			return err
		}
	}
	c.atCheckpoint = counters.Counts
	c.atSample = counters.Counts
	return v.file.Change(func(s *record.State) { s.Checkpointed = s.Generation })
}

// readBusyAreas reads the gate's counters. It reads them again if many areas are busy, since an area needs to be idle only once.
func (c *checkpoints) readBusyAreas(s *record.State) devmapper.Writes {
	counters := c.v.node.devices.Counters(s)
	if len(counters.Busy) <= v1alpha1.MaxBusyRanges {
		return counters
	}
	if again := c.v.node.devices.Counters(s); again.Area > 0 {
		counters.Busy = slices.DeleteFunc(counters.Busy, func(area int) bool { return !slices.Contains(again.Busy, area) })
	}
	return counters
}
