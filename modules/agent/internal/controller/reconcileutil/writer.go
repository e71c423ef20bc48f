package reconcileutil

import (
	"sync"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/resourceversion"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Writer patches objects of one kind, and caches each write until the informer's cache has it.
// Without that, a reconcile that follows a write closely would read the old status and write again.
// It is safe for concurrent use; the zero value is ready.
type Writer[T client.Object] struct {
	mu   sync.Mutex
	last map[types.NamespacedName]entry[T]
}

type entry[T client.Object] struct {
	uid types.UID
	// base is the version that the cache had when the write was made.
	base  string
	after T
}

// Note caches that a write turned before into after, as the API server
// answered it.
func (w *Writer[T]) Note(before, after T) {
	w.mu.Lock()
	defer w.mu.Unlock()
	key := client.ObjectKeyFromObject(after)
	base := before.GetResourceVersion()
	if e, ok := w.last[key]; ok && e.uid == after.GetUID() && e.after.GetResourceVersion() == base {
		base = e.base // a second write, before the cache has seen the first
	}
	if w.last == nil {
		w.last = map[types.NamespacedName]entry[T]{}
	}
	kept := after.DeepCopyObject().(T)
	kept.SetManagedFields(nil) // as in the cache
	w.last[key] = entry[T]{after.GetUID(), base, kept}
}

// Latest returns the object as it was written when what the cache has is older,
// even if that is another client's change from just before, else the cached one.
func (w *Writer[T]) Latest(cached T) T {
	w.mu.Lock()
	defer w.mu.Unlock()
	key := client.ObjectKeyFromObject(cached)
	e, ok := w.last[key]
	switch {
	case !ok:
		return cached
	case e.uid == cached.GetUID() && (e.base == cached.GetResourceVersion() || older(cached, e.after)):
		return e.after.DeepCopyObject().(T)
	}
	delete(w.last, key)
	return cached
}

// older reports whether a is an earlier version of the object than b. API servers
// before Kubernetes 1.35 do not promise that versions can be compared; then only
// the version that the write was made from is known to be older.
func older(a, b client.Object) bool {
	order, err := resourceversion.CompareResourceVersion(a.GetResourceVersion(), b.GetResourceVersion())
	return err == nil && order < 0
}

// Forget drops the cached write of an object that is gone.
func (w *Writer[T]) Forget(key types.NamespacedName) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.last, key)
}
