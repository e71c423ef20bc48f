package controller

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// freezePatience is how long a node may take to freeze a volume that it has just flushed, or to thaw it.
const freezePatience = 10 * time.Second

// freeze is that of one volume on all nodes that use it.
type freeze struct {
	volume  handle.Handle
	request string
	writers []v1alpha1.NVMeVolumeAttachment
	// ids are those of the nodes' answers; empty where there was none.
	ids []string
	// failure is why the volume may have changed since it was to be frozen.
	failure error
}

// whileFrozen calls take, and returns nil only if at most one of the volumes can have changed meanwhile. Snapshots
// that take has waited for are then a state that all volumes had at one instant: when that one's was taken.
// No clock is compared: each node says whether its freeze has lasted until it was withdrawn.
func (s *Server) whileFrozen(ctx context.Context, volumes []handle.Handle, take func(context.Context) error) error {
	all := make([]freeze, len(volumes))
	forAll := func(ctx context.Context, do func(context.Context, *freeze) error) error {
		ctx, cancel := within(ctx, freezePatience)
		defer cancel()
		var failures []string
		for i, err := range each(len(all), func(i int) error { return do(ctx, &all[i]) }) {
			if all[i].failure = cmp.Or(all[i].failure, err); all[i].failure != nil {
				failures = append(failures, volumes[i].Name+": "+all[i].failure.Error())
			}
		}
		if len(failures) > 1 {
			return refusef(errState, "the volumes are not in one ZFS pool, so all but one must be frozen, and these were not: %s", strings.Join(failures, "; "))
		}
		return nil
	}
	for i, volume := range volumes {
		all[i] = freeze{volume: volume, request: newUUID()}
	}
	err := forAll(ctx, s.freeze)
	if err == nil {
		limited, cancel := within(ctx, v1alpha1.MaxFreezeSeconds*time.Second)
		defer cancel()
		err = take(limited)
	}
	return cmp.Or(err, forAll(context.WithoutCancel(ctx), s.thaw))
}

func (s *Server) freeze(ctx context.Context, f *freeze) (err error) {
	if f.writers, err = s.writers(ctx, f.volume); err != nil {
		return err
	}
	f.ids = make([]string, len(f.writers))
	return errors.Join(each(len(f.writers), func(i int) error {
		return s.ask(ctx, &f.writers[i], v1alpha1.FreezeRequestAnnotation, func(string) string { return f.request }, func(a *v1alpha1.NVMeVolumeAttachment) (bool, error) {
			switch answer := a.Status.Freeze; {
			case answer == nil || answer.Request != f.request:
				return false, nil
			case answer.Ended:
				return false, errors.New(cmp.Or(answer.Error, "its freeze has ended early"))
			default:
				f.ids[i] = answer.ID
				return true, nil
			}
		})
	})...)
}

func (s *Server) thaw(ctx context.Context, f *freeze) error {
	failures := each(len(f.writers), func(i int) error {
		var replaced bool
		return s.ask(ctx, &f.writers[i], v1alpha1.FreezeRequestAnnotation, func(request string) string {
			if replaced = request != f.request; replaced {
				return request
			}
			return ""
		}, func(a *v1alpha1.NVMeVolumeAttachment) (bool, error) {
			answer := a.Status.Freeze
			if replaced || answer == nil || answer.ID != f.ids[i] {
				return false, errors.New("its freeze was interrupted")
			}
			return answer.Ended, errorOf(answer.Error)
		})
	})
	now, err := s.writers(ctx, f.volume)
	if err == nil && !slices.EqualFunc(now, f.writers, func(a, b v1alpha1.NVMeVolumeAttachment) bool { return a.UID == b.UID }) {
		err = errors.New("it was attached or detached meanwhile")
	}
	return errors.Join(append(failures, err)...)
}
