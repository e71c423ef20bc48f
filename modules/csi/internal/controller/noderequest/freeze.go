package noderequest

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
)

// freezeTimeout is how long a node may take to freeze a volume that it has just flushed, or to thaw it.
const freezeTimeout = 10 * time.Second

// freeze is the freeze of one volume on all nodes that use it.
type freeze struct {
	volume  handle.Handle
	request string
	writers []v1alpha1.NVMeVolumeAttachment
	// ids has the ID of each writer's answer, which is empty if the writer has not answered.
	ids []string
	// failure says why the volume may have changed since it was to be frozen.
	failure error
}

// WhileFrozen calls take, and returns nil only if at most one of the volumes can have changed meanwhile. The snapshots
// that take has waited for then show a state that all volumes had at one instant: when that volume's snapshot was taken.
// No clocks are compared. Each node says whether its freeze has lasted until it was withdrawn.
func (s *Sender) WhileFrozen(ctx context.Context, volumes []handle.Handle, take func(context.Context) error) error {
	freezes := make([]freeze, len(volumes))
	for i, volume := range volumes {
		freezes[i] = freeze{volume: volume, request: store.NewUUID()}
	}
	err := stepAll(ctx, freezes, s.freeze)
	if err == nil {
		limited, cancel := withStepTimeout(ctx, v1alpha1.MaxFreezeSeconds*time.Second)
		defer cancel()
		err = take(limited)
	}
	thawErr := stepAll(context.WithoutCancel(ctx), freezes, s.thaw)
	return cmp.Or(err, thawErr)
}

// stepAll takes one step of all freezes at once. It returns an error if more than one of them has failed so far.
func stepAll(ctx context.Context, freezes []freeze, step func(context.Context, *freeze) error) error {
	ctx, cancel := withStepTimeout(ctx, freezeTimeout)
	defer cancel()
	results := InParallel(len(freezes), func(i int) error { return step(ctx, &freezes[i]) })
	var failures []string
	for i := range freezes {
		f := &freezes[i]
		if f.failure == nil {
			f.failure = results[i]
		}
		if f.failure != nil {
			failures = append(failures, f.volume.Name+": "+f.failure.Error())
		}
	}
	if len(failures) > 1 {
		return refusal.Newf(refusal.ErrState, "the volumes are not in one ZFS pool, so all but one must be frozen, and these were not: %s", strings.Join(failures, "; "))
	}
	return nil
}

func (s *Sender) freeze(ctx context.Context, f *freeze) error {
	writers, err := s.writers(ctx, f.volume)
	if err != nil {
		return err
	}
	f.writers = writers
	f.ids = make([]string, len(writers))
	failures := InParallel(len(writers), func(i int) (err error) {
		f.ids[i], err = s.freezeNode(ctx, &writers[i], f.request)
		return err
	})
	return errors.Join(failures...)
}

// freezeNode returns the ID that the node has given its freeze.
func (s *Sender) freezeNode(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment, request string) (string, error) {
	var id string
	err := s.ask(ctx, a, question{
		annotation: v1alpha1.FreezeRequestAnnotation,
		value:      func(string) string { return request },
		answered: func(a *v1alpha1.NVMeVolumeAttachment) (bool, error) {
			answer := a.Status.Freeze
			if answer == nil || answer.Request != request {
				return false, nil
			}
			if answer.Ended {
				return false, errors.New(cmp.Or(answer.Error, "its freeze has ended early"))
			}
			id = answer.ID
			return true, nil
		},
	})
	return id, err
}

func (s *Sender) thaw(ctx context.Context, f *freeze) error {
	failures := InParallel(len(f.writers), func(i int) error { return s.thawNode(ctx, &f.writers[i], f.request, f.ids[i]) })
	failures = append(failures, s.checkSameWriters(ctx, f))
	return errors.Join(failures...)
}

// thawNode withdraws a request, and returns nil only if the freeze with this ID has lasted until then.
func (s *Sender) thawNode(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment, request, id string) error {
	var replaced bool
	return s.ask(ctx, a, question{
		annotation: v1alpha1.FreezeRequestAnnotation,
		value: func(current string) string {
			replaced = current != request
			if replaced {
				return current // It belongs to another call.
			}
			return ""
		},
		answered: func(a *v1alpha1.NVMeVolumeAttachment) (bool, error) {
			answer := a.Status.Freeze
			sameFreeze := answer != nil && answer.ID == id
			if replaced || !sameFreeze {
				return false, errors.New("its freeze was interrupted")
			}
			return answer.Ended, errorOf(answer.Error)
		},
	})
}

func (s *Sender) checkSameWriters(ctx context.Context, f *freeze) error {
	writers, err := s.writers(ctx, f.volume)
	if err != nil {
		return err
	}
	sameUID := func(a, b v1alpha1.NVMeVolumeAttachment) bool { return a.UID == b.UID }
	if !slices.EqualFunc(writers, f.writers, sameUID) {
		return errors.New("it was attached or detached meanwhile")
	}
	return nil
}
