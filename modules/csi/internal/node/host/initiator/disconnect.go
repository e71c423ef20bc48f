package initiator

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/distort-io/distort/modules/csi/internal/telemetry/step"
)

// Disconnect ends every controller of the subsystem and returns nil only when
// sysfs shows none and no connect is in flight that could make one. Nothing
// connected is success. The caller unmounts first: a head that somebody holds
// stays, and its controllers go nevertheless.
//
// A delete that the kernel answers late is not written again, and neither it
// nor its controller keeps other subsystems waiting.
func (i *Initiator) Disconnect(ctx context.Context, nqn string) (err error) {
	ctx, end := step.Begin(ctx, "disconnect")
	defer func() { end(err) }()
	if err := ValidateNQN(nqn); err != nil {
		return err
	}
	var pace pacer
	asked := map[string]bool{}
	refusals := make(chan error, 1)
	for {
		// In this order: what a connect makes that ends in between is seen.
		pending := i.connecting(nqn)
		controllers, err := i.sysfs.controllers(nqn)
		if err != nil {
			return fmt.Errorf("list controllers of %s: %w", nqn, err)
		}
		if len(controllers) == 0 && len(pending) == 0 {
			return nil
		}
		now := map[string]bool{}
		for _, c := range controllers {
			now[c.name] = true
			if !asked[c.name] && !c.goingAway() {
				i.delete(c, refusals)
			}
		}
		asked = now
		for _, c := range controllers {
			_ = i.calls.Await(ctx, "delete "+c.dir) // the pause below reports the end of ctx
		}
		select {
		case refusal := <-refusals:
			return fmt.Errorf("disconnect %s: %w: %w", nqn, ErrBusy, refusal)
		default:
		}
		if err := pace.wait(ctx); err != nil {
			var left []string
			err = errors.Join(err, i.portals.fill(controllers, func(controller) bool { return false }))
			for _, c := range controllers {
				left = append(left, c.String())
			}
			return fmt.Errorf("disconnect %s: %w: %s: %w", nqn, ErrBusy, strings.Join(append(left, pending...), "; "), err)
		}
	}
}

// Interrupt takes back the requests that a target has not answered, for which Disconnect would wait until they
// time out. The controllers then count as lost, and connect again after their delay.
func (i *Initiator) Interrupt(ctx context.Context, nqn string) error {
	// A target that is fencing this host answers the request that should time out, so one attempt is not enough.
	const attempts = 40
	var pace pacer
	for range attempts {
		controllers, err := i.sysfs.controllers(nqn)
		controllers = slices.DeleteFunc(controllers, func(c controller) bool { return c.state != stateLive })
		for _, c := range controllers {
			err = errors.Join(err, i.calls.Do(ctx, "interrupt "+c.dir, func() error { return i.kernel.Interrupt(filepath.Join(i.dev, c.name)) }))
		}
		if err != nil || len(controllers) == 0 {
			return err
		}
		if err := pace.wait(ctx); err != nil {
			return err
		}
	}
	return fmt.Errorf("interrupt %s: %w", nqn, ErrBusy)
}

// Drop removes these paths of a subsystem, unless they have come back.
func (i *Initiator) Drop(ctx context.Context, nqn string, paths []Path) error {
	controllers, err := i.sysfs.controllers(nqn)
	for _, c := range controllers {
		if c.state != stateLive && slices.ContainsFunc(paths, func(p Path) bool { return p.Controller == c.name && p.HostNQN == c.hostNQN }) {
			err = errors.Join(err, i.set(ctx, c, deleteAttribute, "1"))
		}
	}
	return err
}

// delete starts the removal. Its outcome is what sysfs shows, not what the
// write answers; that it was not permitted is worth knowing at once.
func (i *Initiator) delete(c controller, refusals chan<- error) {
	i.calls.Start("delete "+c.dir, func() error {
		err := i.writeAttribute(c, deleteAttribute, "1")
		if err != nil && !vanished(err) {
			select {
			case refusals <- err:
			default:
			}
		}
		return err
	})
}
