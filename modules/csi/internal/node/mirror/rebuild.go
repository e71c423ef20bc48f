package mirror

import (
	"context"
	"errors"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/devmapper"
)

// A rebuild has three steps. Unless the log covers the replica, a job compares it with a member and writes what
// differs, while the log notes what pods change. Then the kernel copies what the log has, and from then on writes
// to the replica too. At last the replica is flushed, and recorded as current.

// compareShare is the part of a rebuild's progress, in percent, that the comparison counts for.
const compareShare = 90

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
	case o.AwaitsVerification():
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
		if cache, covered := s.Covered[leg.UID]; covered && cache == leg.WriteCache {
			s.Joining.Compared = s.Size
		}
	})
	if err != nil {
		return err
	}
	s := v.state.Load()
	v.Log.Info("rebuilding a replica", "volume", v.Name, "replica", r.Name, "fromLog", s.Joining.Compared > 0)
	return v.advance(ctx, o, s)
}

func (v *volume) advance(ctx context.Context, o *v1alpha1.VolumeMirror, s *state) error {
	if s.Joining.Copying {
		tracker, err := v.device(s.below(roleTracker))
		if err != nil {
			return err
		}
		if !caughtUp(tracker) {
			return v.report(ctx, o, s, compareShare+(100-compareShare)*tracker.Equal/max(1, tracker.Regions))
		}
		return v.promote(ctx, o, s)
	}
	j := v.job.Load()
	switch {
	case j == nil:
		v.startJob(ctx, "", func(ctx context.Context, j *job) error { return v.compare(ctx, j, s) })
		return nil
	case !j.ended() || j.err != nil:
		if offset := j.offset.Load(); offset > s.Joining.Compared {
			if err := v.change(func(s *state) { s.Joining.Compared = offset }); err != nil {
				return err
			}
		}
		return v.report(ctx, o, s, compareShare*j.offset.Load()/s.Size)
	case !s.serves():
		return v.promote(ctx, o, s)
	}
	if err := v.change(func(s *state) { s.Joining.Compared, s.Joining.Copying = s.Size, true }); err != nil {
		return err
	}
	v.job.Store(nil)
	return errAgain
}

func caughtUp(tracker devmapper.Device) bool {
	return tracker.Target == devmapper.Mirror && !tracker.Mirror.KeepLog && tracker.Equal == tracker.Regions && !tracker.Failed[0] && !tracker.Failed[1]
}

// compare connects the joining replica, and makes it equal to a member.
func (v *volume) compare(ctx context.Context, j *job, s *state) error {
	j.offset.Store(s.Joining.Compared)
	leg := s.Joining.Leg
	connecting, cancel := context.WithTimeout(ctx, 4*v.Patience)
	defer cancel()
	link, err := v.Links.Up(connecting, &leg)
	if err == nil && link.Queue.Size < s.Size {
		err = v.Links.Grow(connecting, leg, s.Size)
	}
	if err != nil {
		return err
	}
	legs := []Leg{s.Members[0], leg}
	disks, err := v.openLegs(j, legs, true)
	if err != nil {
		return err
	}
	defer closeAll(disks)
	has, err := disks[0].BlockSize()
	needs, err2 := disks[1].BlockSize()
	if err = errors.Join(err, err2); err == nil && needs > has {
		err = fmt.Errorf("its blocks have %d bytes, and those of the volume %d", needs, has)
	}
	if err != nil {
		return err
	}
	return v.scan(ctx, j, legs, s.Size, func(offset int64, a, b []byte) error { return copyDifferences(disks[0], disks[1], offset, a, b) })
}

// promote flushes the replica, whose storage node may only have cached what was copied, and records it as current.
func (v *volume) promote(ctx context.Context, o *v1alpha1.VolumeMirror, s *state) error {
	ctx, cancel := context.WithTimeout(ctx, v.Patience)
	defer cancel()
	queue, err := v.queueOf(s.Joining.Leg)
	if err == nil {
		err = v.flush(ctx, queue)
	}
	if err != nil {
		return fmt.Errorf("flush replica %s: %w", s.Joining.Name, err)
	}
	o.Status.Replica(s.Joining.Name).Set(v1alpha1.ReplicaCurrent, "", time.Now())
	if err := v.Objects.Update(ctx, o); err != nil {
		return err
	}
	v.Log.Info("a replica is current again", "volume", v.Name, "replica", s.Joining.Name)
	return errAgain
}

// report records a rebuild's progress in steps of five percent.
func (v *volume) report(ctx context.Context, o *v1alpha1.VolumeMirror, s *state, percent int64) error {
	r := o.Status.Replica(s.Joining.Name)
	if step := int32(min(percent, 99) / 5 * 5); step > r.Progress {
		r.Progress = step
		return v.Objects.Update(ctx, o)
	}
	return nil
}

// joinTrouble reports whether the rebuild must end. The error is nil unless the replica is to blame.
func (v *volume) joinTrouble(o *v1alpha1.VolumeMirror, s *state, all devices, newGeneration bool) (abort bool, why error) {
	if s.Joining == nil {
		return false, nil
	}
	j := v.job.Load()
	switch {
	case newGeneration, v.closing.Load(), !is(o, s.Joining.Leg, v1alpha1.ReplicaSyncing):
		return true, nil
	case j != nil && j.ended() && j.err != nil:
		return true, j.err
	case !s.Joining.Copying && (j == nil || !j.connected()):
		return false, nil
	}
	switch m, err := v.observeLeg(s.Joining.Leg, all); {
	case err != nil:
		return true, err
	case m.Away != nil:
		return true, m.Away
	case m.troubled():
		return true, errors.New("it has failed a request")
	}
	return all[s.below(roleTracker)].Failed[0], nil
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
