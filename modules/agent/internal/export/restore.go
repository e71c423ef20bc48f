package export

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/agent/internal/host/lock"
	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const (
	// restoreConcurrency is how many exports are made at once, and how many devices of a drive or pool are looked for.
	restoreConcurrency = 32
	// restoreTimeout bounds the search for one device, and the making of one export:
	// a drive that hangs must not keep the volumes of the others away.
	restoreTimeout = 30 * time.Second
)

// Restore keeps attached hosts from being refused for good. A host that reaches a portal
// and does not find its subsystem there gives the volume up, and one that finds nobody
// listening tries again. So before a portal first listens, all attached volumes are
// exported together: when the agent starts, when an address appears later, and when a
// target was restarted. A volume whose device is missing gets a standby export.
type Restore struct {
	exporter     *Exporter
	drivers      storage.Registry
	placeholders Placeholders
	done         chan struct{}
	turn         chan struct{}

	mu sync.Mutex
	// open are the portals on which single exports may be made.
	open map[v1alpha1.TargetBackend][]v1alpha1.Portal
}

// NewRestore returns a Restore that was not started. From now on the Exporter asks it
// before each export.
func NewRestore(e *Exporter, d storage.Registry, p Placeholders) *Restore {
	e.restore = &Restore{
		exporter: e, drivers: d, placeholders: p, done: make(chan struct{}), turn: make(chan struct{}, 1),
		open: map[v1alpha1.TargetBackend][]v1alpha1.Portal{},
	}
	return e.restore
}

// Done is closed when Start has done what it could.
func (r *Restore) Done() <-chan struct{} { return r.done }

// Await waits for Done; a nil channel is nothing to wait for.
func Await(ctx context.Context, done <-chan struct{}) error {
	if done == nil {
		return nil
	}
	select {
	case <-done:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Start implements manager.Runnable. It never fails.
func (r *Restore) Start(ctx context.Context) error {
	defer close(r.done)
	all, err := objects.Volumes(ctx, r.exporter.cache)
	errs := []error{err}
	type target struct {
		backend   v1alpha1.TargetBackend
		transport v1alpha1.Transport
	}
	seen := map[target]bool{}
	for _, s := range all {
		if t := (target{s.GetTargetBackend(), transportOf(s)}); !seen[t] {
			seen[t] = true
			errs = append(errs, r.prepare(ctx, s, readOnce(r.exporter.portals)))
		}
	}
	if err := errors.Join(errs...); err != nil {
		log.FromContext(ctx).Error(err, "not every export could be restored")
	}
	return nil
}

// prepare makes sure that the volume's portals may listen. The caller holds no volume's lock.
func (r *Restore) prepare(ctx context.Context, s v1alpha1.Slice, at Portals) error {
	backend, err := r.exporter.backends.Get(s.GetTargetBackend())
	if err != nil {
		return err
	}
	portals, err := r.exporter.portalsOf(ctx, s, at)
	if err != nil {
		return err
	}
	if open, err := r.isOpen(ctx, backend, portals); err != nil || open {
		return err
	}
	select {
	case r.turn <- struct{}{}:
		defer func() { <-r.turn }()
	case <-ctx.Done():
		return ctx.Err()
	}
	if open, err := r.isOpen(ctx, backend, portals); err != nil || open {
		return err // somebody else was first
	}
	// Its steps have their own limits, which add up to more than the caller's.
	work, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	defer context.AfterFunc(ctx, func() {
		if errors.Is(ctx.Err(), context.Canceled) {
			cancel()
		}
	})()
	if err := r.together(work, backend, transportOf(s), at); err != nil {
		return fmt.Errorf("restore the exports of backend %s over %s: %w", backend.Name(), transportOf(s), err)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.open[backend.Name()] = append(r.open[backend.Name()], portals...)
	return nil
}

func (r *Restore) isOpen(ctx context.Context, backend Backend, portals []v1alpha1.Portal) (bool, error) {
	fresh, err := backend.Fresh(ctx)
	if err != nil {
		return false, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if fresh {
		delete(r.open, backend.Name())
	}
	return !slices.ContainsFunc(portals, func(p v1alpha1.Portal) bool { return !slices.Contains(r.open[backend.Name()], p) }), nil
}

// candidate is a volume that is to be restored.
type candidate struct {
	v1alpha1.Slice
	attached bool
	// device is empty when it was not found; missing says why.
	device  string
	missing error
}

// together exports all candidates at once. It fails when the portals must stay closed. What
// is wrong with a single volume is left to its reconciler, which says why.
func (r *Restore) together(ctx context.Context, backend Backend, transport v1alpha1.Transport, at Portals) error {
	all, err := r.candidates(ctx, backend, transport, at)
	if err != nil || len(all) == 0 {
		return err
	}
	// Volumes are locked only now, so that no fence waits for a device that hangs.
	for _, c := range all {
		unlock, err := r.exporter.locks.Lock(ctx, string(v1alpha1.OriginalUID(c)))
		if err != nil {
			return err
		}
		defer unlock()
	}
	seen, err := backend.Observe(ctx)
	if err != nil {
		return err
	}
	volumes, errs := make([]*Volume, len(all)), make([]error, len(all))
	lock.Each(all, restoreConcurrency, func(i int, c *candidate) {
		if volumes[i], errs[i] = r.exportOf(ctx, backend, c, seen, at); errs[i] != nil {
			errs[i] = fmt.Errorf("%s: %w", objects.Name(c.Slice), errs[i])
		}
	})
	var ready []Volume
	for _, v := range volumes {
		if v != nil {
			ready = append(ready, *v)
		}
	}
	// Hosts are refused between the first link of a port and their own.
	slices.SortStableFunc(ready, func(a, b Volume) int { return len(b.Hosts) - len(a.Hosts) })
	for i, err := range backend.EnsureAll(ctx, restoreTimeout, ready) {
		if errors.Is(err, ErrNotListening) && len(ready[i].Hosts) > 0 {
			return err
		}
		errs = append(errs, err)
	}
	if err := errors.Join(errs...); err != nil {
		log.FromContext(ctx).Error(err, "not every export could be restored; each is tried by itself", "backend", backend.Name())
	}
	return ctx.Err()
}

// candidates are the volumes that are attached or were exported, and do not listen on all
// portals, in the order of their UIDs and with their devices.
func (r *Restore) candidates(ctx context.Context, backend Backend, transport v1alpha1.Transport, at Portals) ([]*candidate, error) {
	all, err := objects.Volumes(ctx, r.exporter.cache)
	if err != nil {
		return nil, err
	}
	seen, err := backend.Observe(ctx)
	if err != nil {
		return nil, err
	}
	var out []*candidate
	for _, s := range all {
		if s.GetTargetBackend() != backend.Name() || transportOf(s) != transport || !s.IsCarved() {
			continue
		}
		v, err := r.exporter.desired(ctx, s, "", at)
		if errors.Is(err, ErrGone) {
			continue
		} else if err != nil {
			return nil, err
		}
		if c := (&candidate{Slice: s, attached: len(v.Hosts) > 0}); (c.attached || wasExported(s.GetConditions())) && !seen.Serving(v) {
			c.device, _ = seen.Device(v1alpha1.OriginalUID(s))
			out = append(out, c)
		}
	}
	slices.SortFunc(out, func(a, b *candidate) int {
		return strings.Compare(string(v1alpha1.OriginalUID(a)), string(v1alpha1.OriginalUID(b)))
	})
	r.findAll(ctx, out)
	return out, nil
}

// wasExported reports whether the volume was exported and nothing but its target keeps it
// from being so: while a target is away, reconcilers set Exported to False.
func wasExported(conditions []metav1.Condition) bool {
	is := func(kind string, reasons ...string) bool {
		c := meta.FindStatusCondition(conditions, kind)
		return c != nil && (c.Status == metav1.ConditionTrue || slices.Contains(reasons, c.Reason))
	}
	return is(v1alpha1.ConditionExported) || is(v1alpha1.ConditionExported, v1alpha1.ReasonExportFailed) &&
		is(v1alpha1.ConditionProvisioned, v1alpha1.ReasonCarveFailed) && is(v1alpha1.ConditionClaimAuthorized, v1alpha1.ReasonDeviceMissing)
}
