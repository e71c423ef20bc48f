package legs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/async"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/disk"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// Require observes a leg that must have a queue.
func Require(links Links, leg record.Leg) (Link, error) {
	link, err := links.Observe(leg)
	if err == nil && link.Queue.Name == "" {
		err = fmt.Errorf("replica %s has no device", leg.Name)
	}
	return link, err
}

// Queues returns the queues of the legs for which matches is true.
func Queues(links Links, all []record.Leg, matches func(devmapper.Device) bool) (found []devmapper.Device, _ error) {
	for _, leg := range all {
		queue, err := links.Queue(leg)
		if err != nil {
			return nil, err
		}
		if matches(queue) {
			found = append(found, queue)
		}
	}
	return found, nil
}

// Open opens the namespace of a leg.
func Open(links Links, host disk.Host, leg record.Leg, write bool) (disk.Disk, error) {
	link, err := Require(links, leg)
	if err := cmp.Or(err, link.Away); err != nil {
		return nil, err
	}
	opened, err := host.Open(link.Disk, write)
	if err != nil {
		return nil, err
	}
	// The device may have been removed, and its name given to another, before it was opened.
	if now, err := Require(links, leg); err != nil || now.Disk != link.Disk {
		return nil, errors.Join(errors.New("it has lost its device"), err, opened.Close())
	}
	return opened, nil
}

// Connect connects all legs at once, and returns those that are up, in their order. Once one leg is up, the others
// get only the grace period.
func Connect(ctx context.Context, links Links, all []record.Leg, grace time.Duration) ([]record.Leg, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	all = slices.Clone(all)
	failures := make([]error, len(all))
	var connecting sync.WaitGroup
	for i := range all {
		connecting.Go(func() {
			_, failures[i] = links.Up(ctx, &all[i], Options{})
			if failures[i] == nil {
				time.AfterFunc(grace, cancel)
			}
		})
	}
	connecting.Wait()
	var up []record.Leg
	for i, leg := range all {
		if failures[i] == nil {
			up = append(up, leg)
		}
	}
	return up, errors.Join(failures...)
}

// AwaitAnswer returns nil as soon as one of the legs has served a read.
func AwaitAnswer(ctx context.Context, links Links, all []record.Leg) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var answered atomic.Bool
	err := async.ForEach(all, func(leg *record.Leg) error {
		err := links.Probe(ctx, *leg)
		if err == nil {
			answered.Store(true)
			cancel()
		}
		return err
	})
	if answered.Load() {
		return nil
	}
	return err
}
