package controller_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
)

// This file has the contexts of the tests' calls.

const (
	// enough is the time for a call that should succeed.
	enough = time.Minute
	// brief is for tests of what a call does shortly before its deadline.
	brief = 2 * time.Second
)

// within is a context with a deadline.
func (h *harness) within(d time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), d)
	h.t.Cleanup(cancel)
	return ctx
}

// retry repeats a call that runs out of time, as the sidecars do. With a cache that is behind, a call
// succeeds only by its read just before the deadline.
func (h *harness) retry(call func(context.Context) error) {
	h.t.Helper()
	err := call(h.within(2 * brief))
	for limit := h.within(enough); status.Code(err) == codes.DeadlineExceeded && limit.Err() == nil; {
		err = call(h.within(2 * brief))
	}
	h.must(err)
}

// softDeadline announces a deadline, and does not end then.
type softDeadline struct {
	context.Context
	at time.Time
}

func (c softDeadline) Deadline() (time.Time, bool) { return c.at, true }

// withSoftDeadline is for a call that ends its wait by itself, shortly before the deadline. Its other steps may take longer.
func (h *harness) withSoftDeadline() context.Context {
	return softDeadline{Context: h.within(enough), at: time.Now().Add(brief)}
}

// expiring is a context whose time runs out when a channel is closed.
type expiring struct {
	context.Context
	expired chan struct{}
}

func (c expiring) Done() <-chan struct{} { return c.expired }

func (c expiring) Err() error {
	select {
	case <-c.expired:
		return context.DeadlineExceeded
	default:
		return nil
	}
}

// untilIdle is for a call that should run out of time. That happens when nothing is left to wait for,
// so the call has got equally far on a busy and on an idle machine.
func (h *harness) untilIdle() context.Context {
	ctx := expiring{Context: context.Background(), expired: make(chan struct{})}
	h.t.Cleanup(func() { <-ctx.expired })
	go func() {
		defer close(ctx.expired)
		if err := h.awaitIdle(); err != nil && !errors.Is(err, context.Canceled) {
			h.t.Errorf("wait until the service is idle: %v", err)
		}
	}()
	return ctx
}

// awaitIdle needs two idle checks in a row: the first may end just as the cache wakes the call.
func (h *harness) awaitIdle() error {
	var previous activity
	idleChecks := 0
	return wait.PollUntilContextTimeout(h.t.Context(), 20*time.Millisecond, enough, false, func(ctx context.Context) (bool, error) {
		if err := h.stub.CatchUp(ctx); err != nil {
			return false, err
		}
		current, err := h.observe(ctx)
		if err != nil {
			return false, err
		}
		idleChecks++
		if !current.isIdleSince(previous) {
			idleChecks = 0
		}
		previous = current
		return idleChecks == 2, nil
	})
}

// versions are the resource versions of objects.
type versions map[types.UID]string

// activity is what the service and the stub have done so far.
type activity struct {
	stored, cached               versions
	begunRequests, endedRequests int64
}

func (a activity) isIdleSince(earlier activity) bool {
	noRequests := a.begunRequests == earlier.endedRequests
	noWrites := maps.Equal(a.stored, earlier.stored)
	return noRequests && noWrites && maps.Equal(a.cached, a.stored)
}

func (h *harness) observe(ctx context.Context) (a activity, err error) {
	if a.stored, err = h.versionsIn(ctx, server.Client()); err != nil {
		return a, err
	}
	if a.cached, err = h.versionsIn(ctx, h.cache); err != nil {
		return a, err
	}
	a.begunRequests, a.endedRequests = h.requests.Count()
	return a, nil
}

// versionsIn reads the objects that a call can wait for.
func (h *harness) versionsIn(ctx context.Context, reader client.Reader) (versions, error) {
	found := versions{}
	for list, namespace := range map[client.ObjectList]string{
		&v1alpha1.NVMePartitionList{}:        h.namespace,
		&v1alpha1.NVMeVolumeAttachmentList{}: h.namespace,
		&v1alpha1.VolumeList{}:               "",
		&v1alpha1.VolumeMirrorList{}:         "",
		&v1alpha1.SnapshotList{}:             "",
	} {
		if err := reader.List(ctx, list, client.InNamespace(namespace)); err != nil {
			return nil, fmt.Errorf("read %T: %w", list, err)
		}
		err := meta.EachListItem(list, func(item runtime.Object) error {
			o := item.(client.Object)
			found[o.GetUID()] = o.GetResourceVersion()
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	return found, nil
}

func TestAWaitEndsBeforeTheCallersDeadline(t *testing.T) {
	callers := time.Now().Add(enough)
	ctx, cancel := store.WithAnswerMargin(softDeadline{Context: t.Context(), at: callers})
	defer cancel()
	if own, bounded := ctx.Deadline(); !bounded || !own.Before(callers) {
		t.Errorf("the wait ends at %s, and its caller at %s", own, callers)
	}
}
