package mirror

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/extents"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/async"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/policy"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/resync"
)

// verification compares the members of a volume, and records the result.
type verification struct{ v *volume }

// advance starts the job, or records its result when it has ended. A new generation makes the job begin again.
func (c verification) advance(ctx context.Context, o *v1alpha1.VolumeMirror) error {
	v := c.v
	s, j := v.file.Load(), v.jobs.current()
	purpose := fmt.Sprint(o.Spec.Verify, "/", s.Generation)
	switch {
	case j == nil || j.purpose != purpose:
		if err := v.jobs.stop(ctx); err != nil {
			return err
		}
		requested := o.DeepCopy()
		v.jobs.start(ctx, purpose, func(ctx context.Context, j *job) error { return c.compare(ctx, j, s, requested) })
	case j.ended():
		policy.MarkVerified(o, s, j.found, j.err, time.Now())
		return v.node.Objects.Update(ctx, o)
	}
	return nil
}

// compare is a job.
func (c verification) compare(ctx context.Context, j *job, s *record.State, o *v1alpha1.VolumeMirror) error {
	n := c.v.node
	if len(s.Members) < 2 {
		return errors.New("only one current replica can be reached")
	}
	disks, err := n.openDisks(j, s.Members, nil)
	if err != nil {
		return err
	}
	defer disks.close()
	crashed := o.Status.Open && !s.Published // the last holder has not said whether its pods discarded anything
	task := resync.Compare{
		Size: s.Size, Replicas: disks.sources, Holes: n.holesOf(s.Members, ""), Meter: &j.meter,
		Last: *cmp.Or(o.Status.Verification, &v1alpha1.Verification{}), Discarded: crashed || !o.Status.NoDiscards,
	}
	if s.Serves() {
		task.Pods = pods{c.v, s}
	}
	j.found, err = n.resync.Compare(ctx, task)
	return err
}

// pods implements resync.Pods for a volume that serves.
type pods struct {
	v     *volume
	state *record.State
}

// Files only logs a failure, since the damage itself may be its cause.
func (p pods) Files(ctx context.Context, visit func(extents.Extent)) {
	contents := p.v.node.Contents
	if contents == nil {
		return
	}
	if err := contents.Files(ctx, p.v.handle, visit); err != nil && ctx.Err() == nil {
		p.v.log.Error(err, "not all files with different blocks are known")
	}
}

// AwaitRewrites waits for as long as a virtual machine takes to write a changed page again, unless no pod has written near the offsets.
func (p pods) AwaitRewrites(ctx context.Context, offsets []int64) error {
	counters := p.v.node.devices.Counters(p.state)
	written := func(offset int64) bool { return counters.Area == 0 || counters.At(offset) > 0 }
	if !slices.ContainsFunc(offsets, written) {
		return nil
	}
	return async.Sleep(ctx, 3*p.v.node.Timeout)
}

func (p pods) Settle(ctx context.Context) error {
	if contents := p.v.node.Contents; contents != nil {
		if err := contents.Flush(ctx, p.v.handle); err != nil {
			return fmt.Errorf("flush the volume: %w", err)
		}
	}
	return p.v.gate.Drain(ctx, p.state)
}

func (p pods) MayHaveDiscarded() bool {
	gateDevice, err := p.v.node.devices.Device(p.state.GateName())
	return err != nil || p.v.node.devices.MayHaveDiscarded(gateDevice)
}
