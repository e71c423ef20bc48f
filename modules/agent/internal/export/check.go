package export

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// checkTimeout bounds one check of all exports.
const checkTimeout = 30 * time.Second

// Check verifies all exports of the node periodically, because no event reports
// a change of configfs or of a drive. An export that has drifted goes
// through the reconciler, which repairs it or withdraws Exported.
type Check struct {
	cache    client.Reader
	verifier *Verifier
	delay    func() time.Duration
	broken   map[v1alpha1.VolumeKind]chan event.GenericEvent
	changed  func()
	now      chan struct{}
	// last is what the last check found, nil before the first.
	last atomic.Pointer[Verification]
}

// NewCheck returns a Check. delay is the time between two checks. changed
// is called when Orphans answers another list than before.
func NewCheck(cache client.Reader, v *Verifier, delay func() time.Duration, changed func()) *Check {
	return &Check{cache: cache, verifier: v, delay: delay, changed: changed, now: make(chan struct{}, 1), broken: map[v1alpha1.VolumeKind]chan event.GenericEvent{
		v1alpha1.KindNVMePartition: make(chan event.GenericEvent), v1alpha1.KindVolume: make(chan event.GenericEvent),
	}}
}

// Broken has the volumes of the kind that have drifted. The channel must
// be drained.
func (c *Check) Broken(kind v1alpha1.VolumeKind) <-chan event.GenericEvent { return c.broken[kind] }

// Orphans are what the target has although no object asks for it, sorted; false
// before the first check.
func (c *Check) Orphans() ([]string, bool) {
	if last := c.last.Load(); last != nil {
		return last.Orphans, true
	}
	return nil, false
}

// Unseen says what of the target the checks cannot see; empty when
// they see everything.
func (c *Check) Unseen() string { return ptr.Deref(c.last.Load(), Verification{}).Unseen }

// Sessions are those of the last check; see Verification.
func (c *Check) Sessions() map[string]int { return ptr.Deref(c.last.Load(), Verification{}).Sessions }

// Now asks for a check at once: a target may have changed as a whole.
func (c *Check) Now() {
	select {
	case c.now <- struct{}{}:
	default: // one is due already
	}
}

// Start implements manager.Runnable.
func (c *Check) Start(ctx context.Context) error {
	logger := log.FromContext(ctx).WithName("check")
	for {
		timer := time.NewTimer(c.delay())
		select {
		case <-ctx.Done():
			timer.Stop()
			return nil
		case <-c.now:
			timer.Stop()
		case <-timer.C:
		}
		if err := c.once(log.IntoContext(ctx, logger)); err != nil && ctx.Err() == nil {
			logger.Error(err, "exports could not be checked")
		}
	}
}

func (c *Check) once(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	logger := log.FromContext(ctx)
	all, err := objects.Volumes(ctx, c.cache)
	if err != nil {
		return err
	}
	found, err := c.verifier.Verify(ctx, all)
	if err != nil {
		return err
	}
	if last := c.last.Swap(&found); last == nil || last.Unseen != found.Unseen || !slices.Equal(found.Orphans, last.Orphans) {
		if len(found.Orphans) > 0 {
			logger.Info("the target has orphans, which are left alone", "orphans", found.Orphans)
		}
		c.changed()
	}
	for _, s := range all {
		differences, ok := found.Broken[v1alpha1.OriginalUID(s)]
		if !ok {
			continue
		}
		logger.Info("export has drifted", "namespace", s.GetNamespace(), "name", s.GetName(), "differences", differences)
		select {
		case c.broken[s.GetReference().Kind] <- event.GenericEvent{Object: s}:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}
