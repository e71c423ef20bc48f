package mirror

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
)

// watchPeriod is how often the legs are observed while a change of the mirror waits.
const watchPeriod = 2 * time.Second

// whileUnchanged runs a change that may wait for I/O. If a leg fails or returns after it was observed, only
// another decision can release that I/O. So the change is abandoned, and the error is errAgain.
func (v *volume) whileUnchanged(ctx context.Context, members []member, all devices, change func(context.Context) error) error {
	s, wasAway := v.state.Load(), map[string]bool{}
	for _, m := range members {
		wasAway[m.Name] = m.Away != nil
	}
	changed := func() bool {
		now, _ := v.devicesOf(s) // the change reports that error
		return now.contain(func(d devmapper.Device) bool { return troubled(d) && !troubled(all[d.Name]) }) ||
			slices.ContainsFunc(s.active(), func(leg Leg) bool {
				return v.isAway(leg) != wasAway[leg.Name] && (has(s.Members, leg.Name) || !v.blinding.Load())
			})
	}
	ctx, cancel := context.WithCancelCause(ctx)
	var watcher sync.WaitGroup
	defer watcher.Wait()
	defer cancel(nil)
	watcher.Go(func() {
		for {
			select {
			case <-ctx.Done():
				return
			case <-time.After(watchPeriod):
			}
			if changed() {
				cancel(errAgain)
			}
		}
	})
	err := change(ctx)
	if err != nil && errors.Is(context.Cause(ctx), errAgain) {
		return errAgain
	}
	return err
}

// isAway is false for a leg that cannot be observed.
func (v *volume) isAway(leg Leg) bool {
	m, err := v.observeLeg(leg, nil)
	return err == nil && m.Away != nil
}
