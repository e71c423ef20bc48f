package mirror

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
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

// afterCrash is for a volume that was opened without the recovery which a comparison needs. It has the volume opened
// again, or answers the request with the reason why that would not help.
func (c verification) afterCrash(ctx context.Context, o *v1alpha1.VolumeMirror) error {
	s := c.v.file.Load()
	obstacle := policy.CheckRecovery(o, s.Members)
	if obstacle == nil {
		return unusableError("it is opened again, to recover from the crash of its last holder")
	}
	policy.MarkVerified(o, s, policy.Comparison{Failure: obstacle}, time.Now())
	return c.v.node.Objects.Update(ctx, o)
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
