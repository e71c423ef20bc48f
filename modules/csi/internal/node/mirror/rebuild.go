package mirror

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/async"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/legs"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/policy"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/resync"
)

// The manager gives a Stale replica a new attachment, and begins a rebuild by making the replica Syncing. The holder then
// takes these steps. A repair returns when it has started a job, and a later repair takes the step after that job.
//
//  1. The replica becomes the joining leg of the state (begin).
//  2. A job connects it, and checks that it fits (connect).
//  3. The state says that it is connected (markConnected). gate.Layout then makes it a leg that gets all writes of the
//     pods, and is never read. With too few members the pods' writes wait, and the leg stays outside the dm-mirror.
//  4. A job copies what differs, and flushes the replica (copy).
//  5. The object records the replica as Current (promote). The next reconcile makes it a member.
//
// members.go ends a rebuild that cannot go on.

// unreadablePause is how long a rebuild waits before it tries unreadable blocks again. A pod may have written them.
const unreadablePause = time.Minute

// rebuild has the steps of a volume's rebuild. Its state is record.Joining, and the volume's job.
type rebuild struct{ v *volume }

func (b rebuild) begin(ctx context.Context, o *v1alpha1.VolumeMirror, r *v1alpha1.Replica) (outcome, error) {
	v := b.v
	if err := v.jobs.stop(ctx); err != nil {
		return done, err
	}
	leg, err := v.node.Objects.Leg(ctx, o, r)
	if err != nil {
		return done, err
	}
	if err := v.file.Change(func(s *record.State) { policy.BeginJoin(s, leg, r, o.Status.Checkpoint) }); err != nil {
		return done, err
	}
	v.log.Info("rebuilding a replica", "replica", leg.Name)
	return b.advance(ctx, o)
}

// advance takes the next step, if the job of the last one has ended.
func (b rebuild) advance(ctx context.Context, o *v1alpha1.VolumeMirror) (outcome, error) {
	v := b.v
	s, j := v.file.Load(), v.jobs.current()
	v.spans.Rebuild(o, s.Joining)
	switch {
	case s.Joining.Connected:
		return b.advanceCopy(ctx, o, j)
	case j == nil:
		v.jobs.start(ctx, "connect "+s.Joining.AttachmentID, func(ctx context.Context, j *job) error { return b.connect(ctx, j, s) })
	case j.succeeded():
		return again, b.markConnected(ctx, o)
	}
	return done, nil
}

// connect runs as a job. It connects the joining replica, expands its queue if necessary, and checks that the replica fits.
func (b rebuild) connect(ctx context.Context, j *job, s *record.State) error {
	n, leg := b.v.node, s.Joining.Leg
	ctx, cancel := context.WithTimeout(ctx, 4*n.Timeout)
	defer cancel()
	link, err := n.Links.Up(ctx, &leg, legs.Options{Scanned: true})
	if err != nil {
		return err
	}
	if link.Queue.Size < s.Size {
		if err := n.Links.Grow(ctx, leg, s.Size); err != nil {
			return err
		}
	}
	disks, err := n.openDisks(j, s.Members, &leg)
	if err != nil {
		return err
	}
	return async.Abandonable(ctx, func() error {
		defer disks.close()
		return b.checkFit(s, disks)
	})
}

// checkFit returns why the joining replica cannot become a leg, or nil.
func (b rebuild) checkFit(s *record.State, disks jobDisks) error {
	if err := b.checkSectorSize(s, disks); err != nil {
		return err
	}
	if s.PodsWait() {
		return nil // slow writes are better than none
	}
	return b.v.pace.TryJoining(s, disks.sources[0].Disk, disks.target, func() devmapper.Writes { return b.v.node.devices.Counters(s) })
}

// checkSectorSize refuses a replica that would give the volume larger sectors. It takes back a replica whose absence as a
// member is known: the pods have begun with its sectors, even if version 0.2.0 has made them smaller when it gave that member up.
func (b rebuild) checkSectorSize(s *record.State, disks jobDisks) error {
	if policy.IsAbsentMember(s) {
		return nil
	}
	ofMembers, err := resync.LargestSectorSize(disks.sources)
	if err != nil {
		return err
	}
	ofGate, err := b.v.node.devices.SectorSize(s)
	if err != nil {
		return err
	}
	ofReplica, err := disks.target.SectorSize()
	if ofVolume := max(ofMembers, ofGate); err == nil && ofReplica > ofVolume {
		return fmt.Errorf("its sectors have %d bytes, and those of the volume on this node %d", ofReplica, ofVolume)
	}
	return err
}

// markConnected saves that the joining leg is connected. It first removes the replica from the checkpoint's Behind in the object.
func (b rebuild) markConnected(ctx context.Context, o *v1alpha1.VolumeMirror) error {
	v := b.v
	name := v.file.Load().Joining.Name
	if c := o.Status.Checkpoint; c != nil && c.Behind[name] != "" {
		delete(c.Behind, name) // from now on the replica may get a write that no member gets
		if err := v.node.Objects.Update(ctx, o); err != nil {
			return err
		}
	}
	v.jobs.forget()
	return v.file.Change(func(s *record.State) { s.Joining.Connected = true })
}

// advanceCopy starts the copy, saves its progress, and promotes the replica when it lacks nothing. j may be nil.
func (b rebuild) advanceCopy(ctx context.Context, o *v1alpha1.VolumeMirror, j *job) (outcome, error) {
	v := b.v
	finished := j.succeeded() // this is read first, so that the progress below is the job's last
	if j != nil && j.copied.Load() != nil {
		if err := v.file.Change(func(s *record.State) { s.Joining.Progress = *j.copied.Load() }); err != nil {
			return done, err
		}
	}
	s := v.file.Load()
	unreadable := policy.UnreadableData(s)
	if finished && unreadable == nil {
		if !v.pace.KeepsUp(s) {
			return done, nil
		}
		return again, b.promote(ctx, o, s)
	}
	var waived []v1alpha1.ByteRange
	if unreadable != nil && unreadable.ID == o.Spec.SkipUnreadable {
		waived = s.Joining.Progress.Unreadable
	}
	triesAgain := finished && (waived != nil || time.Since(j.end) > unreadablePause)
	if j == nil || triesAgain {
		sources := policy.Sources(s.Members, o.Status.Verification)
		v.jobs.start(ctx, "copy", func(ctx context.Context, j *job) error { return b.copy(ctx, j, s, sources, waived) })
		return done, nil
	}
	return done, b.reportProgress(ctx, o, j, unreadable)
}

// copy runs as a job. It makes the joining replica equal to the sources, and leaves its progress in j for advanceCopy to save.
func (b rebuild) copy(ctx context.Context, j *job, s *record.State, sources []record.Leg, waived []v1alpha1.ByteRange) error {
	v := b.v
	disks, err := v.node.openDisks(j, sources, &s.Joining.Leg)
	if err != nil {
		return err
	}
	defer disks.close()
	counters, err := b.awaitEarlierWrites(ctx, s)
	if err != nil {
		return err
	}
	task := resync.Copy{
		Size: s.Size, Sources: disks.sources, Target: disks.target,
		Evidence: policy.EvidenceOf(s, counters), Holes: b.holes(s, sources),
		Retry: s.Joining.Progress.Unreadable, Waived: waived, Urgent: s.PodsWait(), Counters: counters,
		Meter: &j.meter, Save: func(p record.Progress) { j.copied.Store(&p) },
	}
	if s.Joined() {
		task.Pods = pods{v, s}
	}
	return v.node.resync.Copy(ctx, task)
}

// awaitEarlierWrites lets the writes reach the members that the joining replica may never get, and then returns the gate's counters.
//
// With too few members the gate cannot be drained, because its writes wait in the queue of a dropped leg. Those writes go
// to all legs after the rebuild. A write that the dropped leg had already completed is not sent again, so the copy must
// find it on the members.
func (b rebuild) awaitEarlierWrites(ctx context.Context, s *record.State) (devmapper.Writes, error) {
	if s.Joined() {
		return b.v.gate.DrainAndCount(ctx, s)
	}
	err := b.v.gate.AwaitWritesOfMembers(ctx, s)
	return b.v.node.devices.Counters(s), err
}

// holes asks the storage nodes of one source and of the joining replica. With a baseline, the source is that baseline's member.
func (b rebuild) holes(s *record.State, sources []record.Leg) resync.Holes {
	source, since := sources[0], ""
	if baseline := s.Joining.Baseline; baseline != nil {
		if i := slices.IndexFunc(sources, func(leg record.Leg) bool { return leg.Name == baseline.Member }); i >= 0 {
			source, since = sources[i], baseline.ID
		}
	}
	return b.v.node.holesOf([]record.Leg{source, s.Joining.Leg}, since)
}

// reportProgress writes the object if the unreadable data has changed, or else at most every resync.ReportPause.
func (b rebuild) reportProgress(ctx context.Context, o *v1alpha1.VolumeMirror, j *job, unreadable *v1alpha1.UnreadableData) error {
	s := b.v.file.Load()
	r := o.Status.Replica(s.Joining.Name)
	percent := max(r.Progress, j.meter.Percent(s.Size))
	end := j.meter.Estimate(r.EstimatedEnd, time.Now())
	advanced := percent != r.Progress || end != r.EstimatedEnd
	due := advanced && time.Since(j.reported) >= resync.ReportPause
	if !due && reflect.DeepEqual(r.Unreadable, unreadable) {
		return nil
	}
	r.Progress = percent
	r.EstimatedEnd = end
	r.Unreadable = unreadable
	j.reported = time.Now()
	return b.v.node.Objects.Update(ctx, o)
}

// promote records the rebuilt replica as Current. Its leg stays the joining leg until changeMembers makes it a member.
func (b rebuild) promote(ctx context.Context, o *v1alpha1.VolumeMirror, s *record.State) error {
	v := b.v
	v.pace.Acquit(s.Joining.Leg)
	policy.MarkRebuilt(o, s.Joining.Leg, time.Now())
	if err := v.node.Objects.Update(ctx, o); err != nil {
		return err
	}
	v.spans.EndRebuild(nil)
	v.log.Info("a replica is current again", "replica", s.Joining.Name)
	return nil
}
