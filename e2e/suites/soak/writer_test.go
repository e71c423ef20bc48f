package soak

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/ledger"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

// order is what a writer can be asked for. It takes the next one when it has done the last.
type order int

const (
	// write waits for a flush that begins from now on.
	write order = iota
	// move replaces the pod by one on the other node.
	move
	end
	// nothing only shows that the order before it is done.
	nothing
)

// writer keeps one pod after the other on a volume, as a user would who deletes a pod that has failed.
type writer struct {
	*soak
	*world.Volume
	backend suite.Backend
	orders  chan order
	sizeMiB atomic.Int64

	// pod is the number of the present one, and began the count of crashes before it was created.
	pod   int
	began crashes
	// last is the latest earlier pod that got to read the volume.
	last              *ended
	checked, failures int
}

// ended is a pod that was deleted.
type ended struct {
	ledger.Log
	node  string
	began crashes
}

func (w *writer) order(ctx context.Context, o order) error {
	for _, next := range []order{o, nothing} {
		select {
		case w.orders <- next:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

func (w *writer) supervise(ctx context.Context) (err error) {
	ticker := time.NewTicker(2 * time.Second)
	defer ticker.Stop()
	for err = w.start(ctx); err == nil; {
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
			_, err = w.keepRunning(ctx)
		case o := <-w.orders:
			switch o {
			case write:
				err = w.awaitFlush(ctx)
			case move:
				err = w.replace(ctx, w.otherNode(w.Node))
			case end:
				err = w.stop(ctx)
				if err == nil {
					<-w.orders
					return nil
				}
			case nothing:
			}
		}
	}
	return fmt.Errorf("%s: %w", w.Name, err)
}

func (w *writer) start(ctx context.Context) error {
	w.pod++
	w.Name, w.began = fmt.Sprintf("%s-%d", w.Claim, w.pod), w.crashes()
	pod := w.Pod(w.Name, w.Node)
	pod.Command = []string{"sh", "-c", ledger.Script, "sh", world.File, strconv.Itoa(w.pod)}
	if w.Block {
		pod.Command = []string{"sh", "-c", ledger.Script, "sh", flow.DevicePath, strconv.Itoa(w.pod), "oflag=direct"}
	}
	return w.CreatePod(ctx, pod)
}

func (w *writer) log() (ledger.Log, error) {
	text, err := w.Lab.PodOutput(w.Namespace, w.Name)
	if err != nil {
		return ledger.Log{}, err
	}
	return ledger.Parse(w.pod, text)
}

// keepRunning replaces a pod that has ended, and returns the log of the present one.
func (w *writer) keepRunning(ctx context.Context) (ledger.Log, error) {
	var pod corev1.Pod
	err := w.Client().Get(ctx, client.ObjectKey{Namespace: w.Namespace, Name: w.Name}, &pod)
	if client.IgnoreNotFound(err) != nil {
		return ledger.Log{}, err
	}
	if err != nil || pod.DeletionTimestamp != nil || pod.Status.Phase == corev1.PodFailed || pod.Status.Phase == corev1.PodSucceeded {
		if err := w.replace(ctx, w.Node); err != nil {
			return ledger.Log{}, err
		}
	}
	return w.log()
}

func (w *writer) awaitFlush(ctx context.Context) error {
	from, err := w.log()
	if err != nil {
		return err
	}
	return w.Eventually(ctx, w.Claim+" is written and flushed", func(ctx context.Context) (string, error) {
		now, err := w.keepRunning(ctx)
		if err != nil || now.Flushed > 0 && (now.Pod > from.Pod || now.Flushed > from.Wrote) {
			return "", err
		}
		return fmt.Sprintf("%s has made %d writes", w.Name, now.Wrote), nil
	})
}

func (w *writer) replace(ctx context.Context, node string) error {
	if err := w.stop(ctx); err != nil {
		return err
	}
	w.Node = node
	return w.start(ctx)
}

// stop deletes the pod, and checks its log.
func (w *writer) stop(ctx context.Context) error {
	if err := w.DeletePod(ctx, w.Name); err != nil {
		return err
	}
	log, err := w.log()
	if err != nil {
		return err
	}
	now := w.crashes()
	// Only a thin pool acknowledges writes that a power loss can take.
	lostCache := func(since crashes) bool {
		return w.backend.Is(suite.Thin) && slices.ContainsFunc(w.stores, func(node string) bool { return now.since(since, node) })
	}
	if log.Failed {
		if w.failures++; !lostCache(w.began) {
			return fmt.Errorf("its I/O failed after %d writes, although its class waits for ever", log.Wrote)
		}
	}
	if log.Found == nil {
		return nil
	}
	if last := w.last; last != nil {
		orderly := !last.Failed && !now.since(last.began, last.node) && !lostCache(last.began)
		if violations := ledger.Check(last.Log, log, orderly); len(violations) > 0 {
			return fmt.Errorf("%d violations:\n%s", len(violations), strings.Join(violations, "\n"))
		}
		w.checked += last.Wrote
	}
	w.last = &ended{Log: log, node: w.Node, began: w.began}
	return nil
}
