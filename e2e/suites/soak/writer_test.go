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
	// write waits for a flush that begins from now on, and for a round.
	write order = iota
	// move replaces the pod by one on the other node. A pinned writer leaves its node and returns.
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
	sizeMiB *atomic.Int64
	// role tells the two writers of a shared volume apart. logs are those of its pods that have ended.
	role string
	logs []ledger.Log
	// pinned is set for the writers of the live volume, and offsetMiB is where the range of each begins.
	pinned    bool
	offsetMiB int

	// pod is the number of the present one, and began the count of crashes before it was created.
	pod   atomic.Int64
	began atomic.Pointer[crashes]
	// progressed is when a pod last ended a round, and failed when one last ended that was permitted to fail.
	progressed, failed moment
	// committed is the last transaction that SQLite has acknowledged to any pod.
	committed int
	// last is the latest earlier pod that got to read the volume.
	last                         *ended
	checked, failures, failovers int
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
				err = w.move(ctx)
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
	w.began.Store(new(w.crashes()))
	number, path := int(w.pod.Add(1)), flow.DataDir
	if w.Name = w.podName(number); w.Block {
		path = flow.DevicePath
	}
	pod := w.Pod(w.Name, w.Node)
	pod.Command = []string{"workload", path, strconv.Itoa(number)}
	if w.pinned {
		pod.Command = slices.Insert(pod.Command, 1, fmt.Sprint("--offset=", w.offsetMiB))
	} else if w.shared {
		pod.Command = slices.Insert(pod.Command, 1, "--shared="+w.role)
	}
	if w.failsOver() {
		// This writer is the pod's controller, and its scheduler.
		return w.CreateMovablePod(ctx, pod)
	}
	return w.CreatePod(ctx, pod)
}

// podName is that of no earlier run, whose logs the lab still has.
func (w *writer) podName(number int) string {
	return fmt.Sprintf("%s-%.4s-%s%d", w.Claim, strings.TrimPrefix(w.Bound.Volume, "pvc-"), w.role, number)
}

// lostCache reports whether a power loss may have taken acknowledged writes, which only a thin pool allows.
func (w *writer) lostCache(since crashes) bool {
	now := w.crashes()
	return w.backend.Is(suite.Thin) && slices.ContainsFunc(w.stores, func(node string) bool { return now.since(since, node) })
}

func (w *writer) log() (ledger.Log, error) {
	number := int(w.pod.Load())
	text, err := w.Lab.PodOutput(w.Namespace, w.podName(number))
	if err != nil {
		return ledger.Log{}, err
	}
	return ledger.Parse(number, text)
}

// keepRunning replaces a pod that has ended, and returns the log of the present one.
func (w *writer) keepRunning(ctx context.Context) (ledger.Log, error) {
	var pod corev1.Pod
	err := w.Client().Get(ctx, client.ObjectKey{Namespace: w.Namespace, Name: w.Name}, &pod)
	if client.IgnoreNotFound(err) != nil {
		return ledger.Log{}, err
	}
	if err != nil || pod.DeletionTimestamp != nil || pod.Status.Phase == corev1.PodFailed || pod.Status.Phase == corev1.PodSucceeded {
		node := w.Node
		if err != nil && w.failsOver() && w.crashes().since(*w.began.Load(), node) {
			node, w.failovers = w.otherNode(node), w.failovers+1
		}
		if err := w.replace(ctx, node); err != nil {
			return ledger.Log{}, err
		}
	}
	return w.permittedLog()
}

func (w *writer) awaitFlush(ctx context.Context) error {
	from, err := w.log()
	if err != nil {
		return err
	}
	return w.Eventually(ctx, w.Claim+" is written and flushed", func(ctx context.Context) (string, error) {
		now, err := w.keepRunning(ctx)
		if err != nil || now.Flushed > 0 && now.Rounds > 0 && (now.Pod > from.Pod || now.Flushed > from.Wrote && now.Rounds > from.Rounds) {
			return "", err
		}
		return fmt.Sprintf("%s has made %d writes", w.Name, now.Wrote), nil
	})
}

func (w *writer) move(ctx context.Context) error {
	if w.pinned {
		return w.rejoin(ctx)
	}
	return w.replace(ctx, w.otherNode(w.Node))
}

// failsOver reports whether the manager may move the writer's pods.
func (w *writer) failsOver() bool { return w.podFailover && !w.pinned }

func (w *writer) replace(ctx context.Context, node string) error {
	if err := w.stop(ctx); err != nil {
		return err
	}
	w.Node = node
	return w.start(ctx)
}

// permittedLog is log, and fails for an error of the pod that no fault permits.
func (w *writer) permittedLog() (ledger.Log, error) {
	log, err := w.log()
	if err == nil && log.Error != "" && !w.lostCache(*w.began.Load()) {
		err = fmt.Errorf("its I/O failed on %s after %d writes, although its class waits for ever: %s", w.Node, log.Wrote, log.Error)
	}
	return log, err
}

// stop deletes the pod, and checks its log.
func (w *writer) stop(ctx context.Context) error {
	// A pod that has failed stays for the diagnosis.
	if _, err := w.permittedLog(); err != nil {
		return err
	}
	if err := w.DeletePod(ctx, w.Name); err != nil {
		return err
	}
	log, err := w.permittedLog()
	if err != nil {
		return err
	}
	w.logs = append(w.logs, log)
	now, began := w.crashes(), *w.began.Load()
	if w.lostCache(began) {
		w.failed.set()
	}
	if log.Error != "" {
		w.failures++
	}
	if log.Recovered != nil && *log.Recovered < w.committed {
		return fmt.Errorf("SQLite finds %d of %d committed transactions", *log.Recovered, w.committed)
	}
	w.committed = max(w.committed, log.Committed)
	if log.Found == nil {
		return nil
	}
	if last := w.last; last != nil {
		orderly := last.Error == "" && !now.since(last.began, last.node) && !w.lostCache(last.began)
		if violations := ledger.Check(last.Log, log, orderly); len(violations) > 0 {
			return fmt.Errorf("%d violations:\n%s", len(violations), strings.Join(violations, "\n"))
		}
		w.checked += last.Wrote
	}
	w.last = &ended{Log: log, node: w.Node, began: began}
	return nil
}
