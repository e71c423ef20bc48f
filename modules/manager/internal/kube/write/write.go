// Package write has the only ways in which this program changes an object: with
// the differences from a state that was read, and only if the object is still in
// that state. So no write undoes what its author did not see, and of two managers
// that act at once one is refused.
package write

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Create makes an object, unless there is one of its name.
func Create(ctx context.Context, c client.Client, object client.Object) error {
	return c.Create(ctx, object)
}

// Patch writes what differs from base outside of the status. The object becomes
// what the API server answers.
func Patch(ctx context.Context, c client.Client, object, base client.Object) error {
	return c.Patch(ctx, object, from(base))
}

// Status is Patch for the status.
func Status(ctx context.Context, c client.Client, object, base client.Object) error {
	return c.Status().Patch(ctx, object, from(base))
}

// Delete removes the object in the state that was read.
func Delete(ctx context.Context, c client.Client, object client.Object) error {
	uid, version := object.GetUID(), object.GetResourceVersion()
	return c.Delete(ctx, object, client.Preconditions{UID: &uid, ResourceVersion: &version})
}

// Remove is Delete for an object of Kubernetes, whatever its state. Only its UID must be the same, if that is known.
func Remove(ctx context.Context, c client.Client, object client.Object, options ...client.DeleteOption) error {
	if uid := object.GetUID(); uid != "" {
		options = append(options, client.Preconditions{UID: &uid})
	}
	return IgnoreLost(c.Delete(ctx, object, options...))
}

// Destroy confirms the deletion of a protected object, and begins it.
func Destroy(ctx context.Context, c client.Client, base client.Object) error {
	o := base.DeepCopyObject().(client.Object)
	o.SetAnnotations(labels.Merge(o.GetAnnotations(), labels.Set{v1alpha1.ConfirmDeleteAnnotation: string(o.GetUID())}))
	err := Patch(ctx, c, o, base)
	if err == nil {
		err = Delete(ctx, c, o)
	}
	if err != nil {
		return fmt.Errorf("delete %s: %w", o.GetName(), err)
	}
	return nil
}

func from(base client.Object) client.Patch {
	return client.MergeFromWithOptions(base, client.MergeFromWithOptimisticLock{})
}

// IgnoreLost is nil for a write that came too late: the object has changed or is
// gone. The watch brings what there is now, and with it another call.
func IgnoreLost(err error) error {
	if apierrors.IsConflict(err) || apierrors.IsNotFound(err) {
		return nil
	}
	return err
}
