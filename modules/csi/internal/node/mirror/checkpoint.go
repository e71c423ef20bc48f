package mirror

import (
	"context"
	"errors"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/rand"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
)

// A checkpoint has three steps. The storage nodes begin new counters. The holder then reads which areas have requests
// in flight, and records those with the checkpoint. Any other write has reached all members, or is counted by each
// replica that it reaches. So the holder pauses no I/O. A storage node does for a moment, to create its counters.

const (
	// samplePause is the least time between two looks at where pods write, and checkpointPause that after a failure.
	samplePause     = 15 * time.Second
	checkpointPause = 2 * time.Minute
	// A new checkpoint must spare a comparison half of its work, this share of the volume, and so many bytes.
	leastShare  = 32
	leastSaving = 4 << 20
)

// heat is what decides when the next checkpoint is due. The lock of the volume guards it.
type heat struct {
	// since are the gate's counts at the last checkpoint, and last those of the last look. Either may be nil.
	since, last []uint64
	// requests is the sum of writes and discards at that look, and cold is set if it found nothing new.
	requests int64
	cold     bool
	next     time.Time
	// taking: one is on its way. final: the node goes down, and the last one must stay.
	taking, final bool
}

// worthIt notes a look, and reports whether most of what was written since the checkpoint is not being written any more.
// So neither an idle volume nor one with a steady working set causes requests to the API server.
func (h *heat) worthIt(w devmapper.Writes) bool {
	changed := func(from []uint64) (bytes int64) {
		for i, count := range w.Counts {
			if i < len(from) && count != from[i] || i >= len(from) && count > 0 {
				bytes += w.Area
			}
		}
		return bytes
	}
	dirty, recent := changed(h.since), changed(h.last)
	h.last, h.cold = w.Counts, recent == 0
	return dirty-recent > max(recent, int64(len(w.Counts))*w.Area/leastShare, leastSaving)
}

// renewCheckpoint begins one in the background if it is due. A replica that is missing needs the old one.
func (v *volume) renewCheckpoint(ctx context.Context, o *v1alpha1.VolumeMirror, top devmapper.Device) {
	s, h := v.state.Load(), &v.heat
	if h.taking || time.Now().Before(h.next) || !s.serves() || !s.Complete || o.Spec.Replicas < 2 || h.final {
		return
	}
	if s.Checkpointed == s.Generation {
		h.next = time.Now().Add(samplePause)
		activity, err := v.Mapper.Activity(top.Number)
		requests := activity.Writes + activity.Discards
		if err != nil || requests == h.requests && h.cold {
			return
		}
		if h.requests = requests; !h.worthIt(v.writes(s)) {
			return
		}
	}
	h.taking = true
	ctx = context.WithoutCancel(ctx)
	go func() {
		limited, cancel := context.WithTimeout(ctx, 4*v.Patience)
		defer cancel()
		err := v.checkpoint(limited, s.Holder, s.Members)
		_ = v.with(ctx, v.Handle, func(*volume) error {
			if h.taking = false; err != nil && !errors.Is(err, errAgain) {
				v.Log.Info("no checkpoint was taken, so more is compared after a crash", "volume", v.Name, "reason", err.Error())
				h.next, h.cold = time.Now().Add(checkpointPause), false
			}
			return nil
		})
	}()
}

// checkpoint takes one of these members. It is called without the volume's lock, which a failover may need meanwhile.
func (v *volume) checkpoint(ctx context.Context, holder string, legs []Leg) error {
	const randomLength = 16
	request, counting := v1alpha1.CheckpointRequest{ID: holder + "-" + rand.String(randomLength)}, make([]string, len(legs))
	if o := v.Objects.Watched(v.Handle); o != nil && o.Status.Checkpoint != nil {
		request.Keep = o.Status.Checkpoint.ID
	}
	var questions []func() error
	for i, leg := range legs {
		questions = append(questions, func() error {
			counts, err := v.Objects.Count(ctx, leg, request)
			if counts {
				counting[i] = leg.Name
			}
			return err
		})
	}
	if err := together(questions...); err != nil {
		return err
	}
	taken := &v1alpha1.Checkpoint{ID: request.ID, Replicas: slices.DeleteFunc(counting, func(name string) bool { return name == "" })}
	return v.with(ctx, v.Handle, func(v *volume) error { return v.recordCheckpoint(ctx, legs, taken) })
}

func (v *volume) recordCheckpoint(ctx context.Context, legs []Leg, taken *v1alpha1.Checkpoint) error {
	s := v.state.Load()
	if !s.open() || v.heat.final || slices.ContainsFunc(legs, func(leg Leg) bool { return !has(s.Members, leg.Name) }) || !v.steady(s) {
		return errAgain
	}
	w := v.writes(s)
	if w.Area == 0 {
		return devmapper.ErrNotCounted
	}
	if len(w.Busy) > v1alpha1.MaxBusyRanges { // an area needs to be idle only once
		if again := v.writes(s); again.Area > 0 {
			w.Busy = slices.DeleteFunc(w.Busy, func(area int) bool { return !slices.Contains(again.Busy, area) })
		}
	}
	if taken.Busy = busyRanges(w); !v.steady(s) {
		return errAgain
	}
	if len(taken.Replicas) > 0 {
		if err := v.update(ctx, func(status *v1alpha1.VolumeMirrorStatus) { status.Checkpoint = taken }); err != nil {
			return err
		}
	}
	v.heat.since, v.heat.last = w.Counts, w.Counts
	return v.change(func(s *state) { s.Checkpointed = s.Generation })
}

// steady reports whether each write that is not in flight in the gate has reached all members, or none.
func (v *volume) steady(s *state) bool {
	all, err := v.devicesOf(s)
	top := all[s.top()]
	return err == nil && v.converged == s.mirror() && !all.contain(troubled) && top.Queueing && !top.Suspended && top.FailedPaths == 0
}

// busyRanges joins neighbours until they are few enough.
func busyRanges(w devmapper.Writes) (ranges []v1alpha1.ByteRange) {
	for gap := int64(0); ; gap = 2*gap + w.Area {
		ranges = nil
		for _, area := range w.Busy {
			offset, last := int64(area)*w.Area, len(ranges)-1
			if last >= 0 && offset <= ranges[last].Offset+ranges[last].Length+gap {
				ranges[last].Length = offset + w.Area - ranges[last].Offset
			} else {
				ranges = append(ranges, v1alpha1.ByteRange{Offset: offset, Length: w.Area})
			}
		}
		if len(ranges) <= v1alpha1.MaxBusyRanges {
			return ranges
		}
	}
}
