package reconcileutil

import (
	"context"
	"fmt"
	"reflect"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
)

// Get reads an object from the cache into empty, and returns it or this Writer's newer version. found
// is false if it does not exist.
func (w *Writer[T]) Get(ctx context.Context, c client.Reader, key client.ObjectKey, empty T) (o T, found bool, err error) {
	switch err := c.Get(ctx, key, empty); {
	case apierrors.IsNotFound(err):
		w.Forget(key)
		return o, false, nil
	case err != nil:
		return o, false, fmt.Errorf("read %s: %w", describe(empty, key), err)
	}
	return w.Latest(empty), true, nil
}

// PatchStatus writes the status of changed, a modified copy of before, unless the two are equal.
// changed becomes what the API server answered. An object that is gone is no error.
func (w *Writer[T]) PatchStatus(ctx context.Context, c client.Client, before, changed T, options ...client.MergeFromOption) error {
	if equality.Semantic.DeepEqual(before, changed) {
		return nil
	}
	return w.noted("update status of", before, changed, c.Status().Patch(ctx, changed, client.MergeFromWithOptions(before, options...)))
}

// AddFinalizer adds a finalizer if the object has not changed since it was read, and returns the object.
func (w *Writer[T]) AddFinalizer(ctx context.Context, c client.Client, o T, finalizer string) (T, error) {
	changed := o.DeepCopyObject().(T)
	controllerutil.AddFinalizer(changed, finalizer)
	// Unlike for other writes, NotFound is an error: nothing may be created for an object that is gone.
	if err := c.Patch(ctx, changed, client.MergeFromWithOptions(o, client.MergeFromWithOptimisticLock{})); err != nil {
		return o, fmt.Errorf("add finalizer to %s: %w", describe(o, client.ObjectKeyFromObject(o)), err)
	}
	w.Note(o, changed)
	return changed, nil
}

// RemoveFinalizer removes a finalizer if the object has not changed since it was read.
func (w *Writer[T]) RemoveFinalizer(ctx context.Context, c client.Client, o T, finalizer string) error {
	changed := o.DeepCopyObject().(T)
	controllerutil.RemoveFinalizer(changed, finalizer)
	err := c.Patch(ctx, changed, client.MergeFromWithOptions(o, client.MergeFromWithOptimisticLock{}))
	return w.noted("remove finalizer of", o, changed, client.IgnoreNotFound(err))
}

func (w *Writer[T]) noted(action string, before, changed T, err error) error {
	if err == nil {
		w.Note(before, changed)
	} else if !apierrors.IsNotFound(err) {
		return fmt.Errorf("%s %s: %w", action, describe(before, client.ObjectKeyFromObject(before)), err)
	}
	return nil
}

// describe names an object; those from a cache have no TypeMeta.
func describe(o client.Object, key client.ObjectKey) string {
	return reflect.TypeOf(o).Elem().Name() + " " + strings.TrimPrefix(key.String(), "/")
}
