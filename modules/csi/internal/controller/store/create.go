package store

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
)

// GetOrCreate returns the watched object. It calls build only if there is none yet. An object that is being deleted
// is not the wanted one, so GetOrCreate waits until that is gone, and creates a new one.
//
// The object is durable before anything else happens, so that a repeated call finds it.
func (w *Watch[T]) GetOrCreate(ctx context.Context, build func() (T, error)) (T, error) {
	var none T
	for {
		object, cached, err := w.GetOrCreateOnce(ctx, build)
		if err != nil {
			return none, err
		}
		if !v1alpha1.Deleting(object) {
			return object, nil
		}
		if _, err := w.UntilGone(ctx, object, cached, nil); err != nil {
			return none, fmt.Errorf("an earlier %s is still being deleted (%s): %w", w.kind.describe(w.name), w.kind.progress(object), err)
		}
	}
}

// GetOrCreateOnce is one attempt of GetOrCreate, and may return an object that is being deleted.
// The result cached is false for an existing object that only the API server has shown.
func (w *Watch[T]) GetOrCreateOnce(ctx context.Context, build func() (T, error)) (object T, cached bool, err error) {
	var none T
	kind, s := w.kind, w.kind.store
	failed := func(err error) (T, bool, error) {
		return none, false, fmt.Errorf("create %s: %w", kind.describe(w.name), err)
	}

	object, err = kind.Get(ctx, s.Client, w.name)
	if err == nil {
		return object, true, nil
	}
	if !apierrors.IsNotFound(err) {
		return failed(err)
	}

	object, err = build()
	if err != nil {
		return none, false, err
	}
	object.SetNamespace(kind.namespace)
	object.SetName(w.name)
	s.Mark(ctx, object)
	err = s.Client.Create(ctx, object)
	if err == nil {
		return object, true, nil
	}
	if !apierrors.IsAlreadyExists(err) {
		return failed(err)
	}

	// The cache is behind, or another process of the service was faster.
	object, err = kind.Get(ctx, s.Live, w.name)
	if apierrors.IsNotFound(err) {
		return none, false, refusal.Newf(refusal.ErrBusy, "%s is being created and deleted", kind.describe(w.name))
	}
	if err != nil {
		return failed(err)
	}
	return object, false, nil
}
