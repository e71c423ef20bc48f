package mirror

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/async"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/gate"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/legs"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/policy"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// watchPeriod is how often the legs are observed while a change of the mirror waits.
const watchPeriod = 2 * time.Second

// whileUnchanged runs a change that may wait for I/O. If a leg fails or returns after the reconcile has observed it,
// only another decision can release that I/O. So the change is abandoned, and the error is legs.ErrChanged.
func (r *reconcile) whileUnchanged(ctx context.Context, observed []policy.Member, change func(context.Context) error) error {
	s := r.v.file.Load()
	wasAway := map[string]bool{}
	for _, m := range observed {
		wasAway[m.Leg.Name] = m.Away != nil
	}
	ctx, cancel := context.WithCancelCause(ctx)
	var watcher sync.WaitGroup
	defer watcher.Wait()
	defer cancel(nil)
	watcher.Go(func() {
		for async.Sleep(ctx, watchPeriod) == nil {
			if r.dmMirrorHasFailed(s) || r.legHasChanged(s, wasAway) {
				cancel(legs.ErrChanged)
			}
		}
	})
	err := change(ctx)
	if err != nil && errors.Is(context.Cause(ctx), legs.ErrChanged) {
		return legs.ErrChanged
	}
	return err
}

// dmMirrorHasFailed reports whether a dm-mirror has become gate.Troubled since the reconcile began.
func (r *reconcile) dmMirrorHasFailed(s *record.State) bool {
	now, _ := r.v.node.devices.Devices(s) // the change itself reports this error
	return now.Contain(func(d devmapper.Device) bool { return gate.Troubled(d) && !gate.Troubled(r.devices[d.Name]) })
}

func (r *reconcile) legHasChanged(s *record.State, wasAway map[string]bool) bool {
	return slices.ContainsFunc(s.Active(), func(leg record.Leg) bool {
		m, err := r.v.observeLeg(leg, nil)
		isAway := err == nil && m.Away != nil
		failsOnPurpose := !record.Has(s.Members, leg.Name) && r.v.layout.MarksWriteOnly()
		return isAway != wasAway[leg.Name] && !failsOnPurpose
	})
}
