package initiator

import (
	"context"
	"errors"
	"fmt"
)

// wanted are the parameters that a connection gets now.
func (i *Initiator) wanted(p Params) Params {
	if i.failFast.Load() {
		p.CtrlLossTimeout, p.FastIOFailTimeout = new(0), nil
	}
	return p
}

// FailFast makes every connection with a host NQN of ours end when it loses its target, so that
// a host that is going down does not wait for ever for a filesystem to be unmounted. What serves I/O stays: pods still
// write back what they have. It returns how many controllers it found.
//
// None may connect again, because it could find a target that is shutting down too and has its I/O queued. No timeout ends that wait.
func (i *Initiator) FailFast(ctx context.Context, isOurs func(hostNQN string) bool) (int, error) {
	i.failFast.Store(true)
	list, err := i.sysfs.controllers("")
	if err != nil {
		return 0, fmt.Errorf("list controllers: %w", err)
	}
	ours := 0
	results := make(chan error)
	for _, c := range list {
		if isOurs(c.hostNQN) && !c.goingAway() {
			ours++
			go func() { results <- i.giveUpSoon(ctx, c) }()
		}
	}
	var failures []error
	for range ours {
		failures = append(failures, <-results)
	}
	return ours, errors.Join(failures...)
}

func (i *Initiator) giveUpSoon(ctx context.Context, c controller) error {
	err := i.set(ctx, c, "ctrl_loss_tmo", "0")
	if state, _ := attribute(c.dir, "state"); state != stateLive || !i.accessible(c.dir) {
		return i.set(ctx, c, deleteAttribute, "1")
	}
	return err
}
