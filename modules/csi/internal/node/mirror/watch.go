package mirror

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"
)

// watchPeriod is how often the legs are observed while a change of the mirror waits.
const watchPeriod = time.Second

// whileLegsWork runs a change that may wait for I/O. If a leg is lost after the members were observed, only its
// failover can release that I/O. So the change is abandoned, and the error is errAgain.
func (v *volume) whileLegsWork(ctx context.Context, observed []member, change func(context.Context) error) error {
	s := v.state.Load()
	legs := slices.DeleteFunc(slices.Clone(s.Members), func(leg Leg) bool {
		return slices.ContainsFunc(observed, func(m member) bool { return m.Name == leg.Name && !m.reachable() })
	})
	if s.Joining != nil && s.Joining.Copying {
		legs = append(legs, s.Joining.Leg)
	}
	if len(legs) < 2 {
		return change(ctx) // nothing could take its place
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
			if slices.ContainsFunc(legs, v.isAway) {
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
func (m *Mirrors) isAway(leg Leg) bool {
	link, err := m.Links.Observe(leg)
	return err == nil && link.Away != nil
}
