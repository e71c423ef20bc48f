package mirror

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// awaitAnswer returns when one of the legs has served a read. A link looks well for seconds after it was lost. If
// all are lost, none may be given up, since whichever returns first has all writes.
func (v *volume) awaitAnswer(ctx context.Context, legs []Leg) error {
	ctx, cancel := context.WithTimeout(ctx, v.Patience)
	defer cancel()
	var answered atomic.Bool
	began := time.Now()
	err := forEach(legs, func(leg *Leg) error {
		err := v.Links.Probe(ctx, *leg)
		if err == nil {
			answered.Store(true)
			cancel()
		}
		return err
	})
	switch {
	case !answered.Load():
		return errors.Join(fmt.Errorf("%w: none is given up before another one has answered", ErrAway), err)
	case v.pace.excuse(time.Since(began)):
		return errAgain
	}
	return nil
}

// markSilent is for a node that goes down, and has no time to wait for a keep-alive. Members that do not answer soon
// count as away, if another one does.
func (v *volume) markSilent(ctx context.Context, members []member) []member {
	ctx, cancel := context.WithTimeout(ctx, v.Patience/4)
	defer cancel()
	marked := slices.Clone(members)
	var probes sync.WaitGroup
	for i, m := range members {
		probes.Go(func() { marked[i].Away = cmp.Or(m.Away, v.Links.Probe(ctx, m.Leg)) })
	}
	if probes.Wait(); slices.ContainsFunc(marked, member.reachable) {
		return marked
	}
	return members
}
