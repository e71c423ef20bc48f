package mirror

import (
	"cmp"
	"context"
	"errors"
	"reflect"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// A rebuild has three steps. A job connects the replica, which then becomes a leg that gets the writes of the pods.
// Another job copies what differs, and flushes it. At last the replica is recorded as current.

// unreadablePause is how long a rebuild waits before it tries unreadable blocks again. A pod may have written them.
const unreadablePause = time.Minute

// reportPause is the least time between two records of progress. Each causes work on several nodes.
const reportPause = 10 * time.Second

// work advances the rebuild or the verification that the object asks for. It reports whether there is one.
func (v *volume) work(ctx context.Context, o *v1alpha1.VolumeMirror) (busy bool, err error) {
	syncing := o.Status.In(v1alpha1.ReplicaSyncing)
	switch s := v.state.Load(); {
	case v.closing.Load():
		return false, v.stopJob(ctx)
	case s.Joining != nil:
		return true, v.advance(ctx, o, s)
	case len(syncing) > 0:
		return true, v.join(ctx, o, syncing[0])
	case o.AwaitsVerification() && !slices.ContainsFunc(o.Status.Replicas, func(r v1alpha1.Replica) bool { return r.Damaged }):
		return true, v.verify(ctx, o, s)
	}
	return false, v.stopJob(ctx)
}

func (v *volume) join(ctx context.Context, o *v1alpha1.VolumeMirror, r *v1alpha1.Replica) error {
	if err := v.stopJob(ctx); err != nil {
		return err
	}
	leg, err := v.Objects.Leg(ctx, o, r)
	if err != nil {
		return err
	}
	err = v.change(func(s *state) {
		leg.Params = s.Params
		s.Joining = &joining{Leg: leg}
		switch was, known := s.Absent[leg.UID]; {
		case r.Damaged && was.Rebuilt == nil: // no counter has seen the damage
			delete(s.Absent, leg.UID)
		case !r.Damaged && (!known || was.Rebuilt != nil):
			s.Joining.Baseline = baselineOf(o.Status.Checkpoint, s.Members, leg.Name)
		}
	})
	if err != nil {
		return err
	}
	s := v.state.Load()
	v.Log.Info("rebuilding a replica", "volume", v.Name, "replica", leg.Name)
	return v.advance(ctx, o, s)
}

func (v *volume) advance(ctx context.Context, o *v1alpha1.VolumeMirror, s *state) error {
	v.traceRebuild(o, s.Joining)
	switch j := v.job.Load(); {
	case s.Joining.Connected:
		return v.advanceCopy(ctx, o, s, j)
	case j == nil:
		v.startJob(ctx, "connect "+s.Joining.AttachmentID, func(ctx context.Context, j *job) error { return v.connectJoining(ctx, j, s) })
	case j.succeeded():
		if c := o.Status.Checkpoint; c != nil && c.Behind[s.Joining.Name] != "" {
			delete(c.Behind, s.Joining.Name) // from now on it may get a write that no member gets
			if err := v.Objects.Update(ctx, o); err != nil {
				return err
			}
		}
		v.job.Store(nil)
		return cmp.Or(v.change(func(s *state) { s.Joining.Connected = true }), errAgain)
	}
	return nil
}

// connectJoining also checks that the replica is fit to be a leg.
func (v *volume) connectJoining(ctx context.Context, j *job, s *state) error {
	leg := s.Joining.Leg
	leg.Scanned = true
	ctx, cancel := context.WithTimeout(ctx, 4*v.Patience)
	defer cancel()
	link, err := v.Links.Up(ctx, &leg)
	if err == nil && link.Queue.Size < s.Size {
		err = v.Links.Grow(ctx, leg, s.Size)
	}
	if err != nil {
		return err
	}
	disks, err := v.openLegs(j, append(slices.Clone(s.Members), leg), true)
	if err != nil {
		return err
	}
	return abandonable(ctx, func() error {
		defer closeAll(disks)
		return v.checkFit(s, disks[:len(s.Members)], disks[len(s.Members)])
	})
}

// advanceCopy starts the job, saves its progress, and promotes the replica when it lacks nothing. j may be nil.
func (v *volume) advanceCopy(ctx context.Context, o *v1alpha1.VolumeMirror, s *state, j *job) error {
	finished := j != nil && j.succeeded()
	if j != nil && j.progress.Load() != nil {
		if err := v.change(func(s *state) { s.Joining.Progress = *j.progress.Load() }); err != nil {
			return err
		}
		s = v.state.Load()
	}
	r, unreadable := o.Status.Replica(s.Joining.Name), s.unreadable()
	var skipped []v1alpha1.ByteRange
	if unreadable != nil && unreadable.ID == o.Spec.SkipUnreadable {
		skipped = s.Joining.Progress.Unreadable
	}
	switch {
	case finished && unreadable == nil:
		if !v.pace.admit(s) {
			return nil
		}
		r.Set(v1alpha1.ReplicaCurrent, "", time.Now())
		if err := v.Objects.Update(ctx, o); err != nil {
			return err
		}
		v.traceRebuildEnd(nil)
		v.Log.Info("a replica is current again", "volume", v.Name, "replica", s.Joining.Name)
		return errAgain
	case j == nil, finished && (skipped != nil || time.Since(j.end) > unreadablePause):
		d := disputeOf(o.Status.Verification, r)
		v.startJob(ctx, "copy", func(ctx context.Context, j *job) error { return v.copy(ctx, j, s, skipped, d) })
		return nil
	}
	percent, end := max(r.Progress, percentOf(j.offset.Load(), s.Size)), j.workload.Load().estimate(r.EstimatedEnd, time.Now())
	if (percent == r.Progress && end == r.EstimatedEnd || time.Since(j.reported) < reportPause) && reflect.DeepEqual(r.Unreadable, unreadable) {
		return nil
	}
	r.Progress, r.EstimatedEnd, r.Unreadable, j.reported = percent, end, unreadable, time.Now()
	return v.Objects.Update(ctx, o)
}

// percentOf counts in steps of five, and stays below a hundred.
func percentOf(offset, size int64) int32 { return int32(min(100*offset/max(1, size), 99) / 5 * 5) }

// joinTrouble reports whether the rebuild must end. With an error the next attempt comes after a pause.
func (v *volume) joinTrouble(o *v1alpha1.VolumeMirror, s *state, joiner member, newGeneration, diverged bool) (abort bool, why error) {
	switch j := v.job.Load(); {
	case s.Joining == nil:
		return false, nil
	case diverged:
		return true, errors.New("a replica has failed a flush")
	case newGeneration, v.closing.Load(), s.Joining.CopiedByKernel, !is(o, joiner.Leg, v1alpha1.ReplicaSyncing):
		return true, nil
	case j != nil && j.ended() && j.err != nil:
		return true, j.err
	case s.Joining.Connected && joiner.troubled():
		return true, cmp.Or(joiner.Away, errors.New("it has failed a request"))
	}
	return false, nil
}

// endRebuild makes a replica stale again.
func endRebuild(r *v1alpha1.Replica, failure error, now time.Time) {
	if failure == nil {
		r.Set(v1alpha1.ReplicaStale, "its rebuild was interrupted by a change of the volume", now)
		return
	}
	r.Set(v1alpha1.ReplicaStale, "its rebuild has failed: "+failure.Error(), now)
	if r.FailedRebuilds++; r.AwaySince == nil {
		r.AwaySince = &metav1.Time{Time: now}
	}
}
