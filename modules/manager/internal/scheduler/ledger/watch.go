package ledger

import (
	"context"
	"fmt"

	coordinationv1 "k8s.io/api/coordination/v1"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Watch feeds the Ledger from a cache, from now until the cache stops.
func (l *Ledger) Watch(ctx context.Context, source cache.Cache) error {
	for _, w := range []struct {
		object  client.Object
		handler toolscache.ResourceEventHandler
	}{
		{&v1alpha1.NVMeDevice{}, handlerOf(l.accountSeen, l.accountGone)},
		{&v1alpha1.NVMeDeviceClaim{}, handlerOf(l.claimSeen, l.claimGone)},
		{&v1alpha1.RDMAStorageNode{}, handlerOf(l.nodeSeen, l.nodeGone)},
		{&v1alpha1.StorageNode{}, handlerOf(l.accountSeen, l.accountGone)},
		{&coordinationv1.Lease{}, handlerOf(l.leaseSeen, func(*coordinationv1.Lease) {})},
		{&v1alpha1.NVMePartition{}, handlerOf(l.volumeSeen, l.volumeGone)},
		{&v1alpha1.Volume{}, handlerOf(l.volumeSeen, l.volumeGone)},
	} {
		informer, err := source.GetInformer(ctx, w.object)
		if err != nil {
			return fmt.Errorf("watch %T: %w", w.object, err)
		}
		registration, err := informer.AddEventHandler(w.handler)
		if err != nil {
			return fmt.Errorf("watch %T: %w", w.object, err)
		}
		l.mu.Lock()
		l.registrations = append(l.registrations, registration)
		l.mu.Unlock()
	}
	return nil
}

func handlerOf[T client.Object](seen, gone func(T)) toolscache.ResourceEventHandler {
	return toolscache.ResourceEventHandlerFuncs{
		AddFunc: func(o any) { seen(o.(T)) },
		UpdateFunc: func(old, o any) {
			if old.(T).GetUID() != o.(T).GetUID() {
				gone(old.(T)) // deleted and recreated while the watch was broken
			}
			seen(o.(T))
		},
		DeleteFunc: func(o any) {
			if tombstone, missed := o.(toolscache.DeletedFinalStateUnknown); missed {
				o = tombstone.Obj
			}
			gone(o.(T))
		},
	}
}

// hasSynced reports whether everything that the cache knew at its start is in the
// Ledger.
func (l *Ledger) hasSynced() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, r := range l.registrations {
		if !r.HasSynced() {
			return false
		}
	}
	return len(l.registrations) > 0
}

// WaitReady waits until the Ledger knows what the cache knew at its start.
func (l *Ledger) WaitReady(ctx context.Context) error {
	if !toolscache.WaitForCacheSync(ctx.Done(), l.hasSynced) {
		return fmt.Errorf("wait for the inventory: %w", context.Cause(ctx))
	}
	return nil
}
