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

// advance starts the job, records its progress, and records its result when it has ended. A new generation needs a new job.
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
		v.jobs.start(ctx, purpose, func(ctx context.Context, j *job) error {
			j.comparison = c.compare(ctx, j, s, requested)
			return nil
		})
		return nil
	case j.ended():
		policy.MarkVerified(o, s, j.comparison, time.Now())
		return v.node.Objects.Update(ctx, o)
	}
	return c.reportProgress(ctx, o, j)
}

func (c verification) reportProgress(ctx context.Context, o *v1alpha1.VolumeMirror, j *job) error {
	progress := j.compared.Load()
	if progress == nil {
		return nil
	}
	policy.MarkProgress(o, c.v.file.Load(), *progress, time.Now())
	if err := c.v.node.Objects.Update(ctx, o); err != nil {
		return err
	}
	j.compared.CompareAndSwap(progress, nil)
	return nil
}

// compare is a job.
func (c verification) compare(ctx context.Context, j *job, s *record.State, o *v1alpha1.VolumeMirror) policy.Comparison {
	n := c.v.node
	if len(s.Members) < 2 {
		return policy.Comparison{Failure: errors.New("only one current replica can be reached")}
	}
	disks, err := n.openDisks(j, s.Members, nil)
	if err != nil {
		return policy.Comparison{Failure: err}
	}
	defer disks.close()
	task := resync.Compare{
		Size: s.Size, Replicas: disks.sources, Holes: n.holesOf(s.Members, ""),
		Last: *cmp.Or(o.Status.Verification, &v1alpha1.Verification{}), Discarded: !o.Status.NoDiscards,
		From: policy.ProgressOf(o, s), Meter: &j.meter,
		Save: func(p v1alpha1.VerificationProgress) {
			j.compared.Store(&p)
			n.Changed()
		},
	}
	if s.Serves() {
		task.Pods = pods{c.v, s}
	}
	found, err := n.resync.Compare(ctx, task)
	return policy.Comparison{Found: found, Resumed: task.From.Offset > 0, Failure: err}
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
	_, err := p.v.gate.Drain(ctx, p.state)
	return err
}

func (p pods) MayHaveDiscarded() bool {
	gateDevice, err := p.v.node.devices.Device(p.state.GateName())
	return err != nil || p.v.node.devices.MayHaveDiscarded(gateDevice)
}
