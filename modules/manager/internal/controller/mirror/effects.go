package mirror

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/objects"
	"github.com/distort-io/distort/modules/manager/internal/kube/write"
)

// applyChanges makes the objects follow the written status. It tries each change, also after one has failed.
func (r *Reconciler) applyChanges(ctx context.Context, d *decision) error {
	before := r.unfinished.begin(d.before)
	c := traced(r.Client, r.Tracer, operations{volume: d.volume, before: before})
	var failures []error
	for _, change := range objects.Changes(d.volume, r.Namespace) {
		if err := apply(ctx, c, change); err != nil {
			failures = append(failures, err)
		}
	}
	if len(failures) == 0 {
		r.unfinished.finish(d.volume.Mirror.Name)
	}
	lost := func(err error) bool { return write.IgnoreLost(err) == nil }
	return errors.Join(slices.DeleteFunc(failures, lost)...)
}

// apply carries out one change.
func apply(ctx context.Context, c client.Client, change objects.Change) error {
	switch change.Action {
	case objects.Create:
		return create(ctx, c, change.Object)
	case objects.Destroy:
		return write.Destroy(ctx, c, change.Object)
	case objects.Patch:
		return write.Patch(ctx, c, change.Object, change.Base)
	case objects.PatchStatus:
		return write.Status(ctx, c, change.Object, change.Base)
	case objects.RemoveFinalizer:
		released := change.Object.DeepCopyObject().(client.Object)
		controllerutil.RemoveFinalizer(released, v1alpha1.SliceFinalizer)
		return write.Patch(ctx, c, released, change.Object)
	}
	return fmt.Errorf("change %s: unknown action %d", change.Object.GetName(), change.Action)
}

// create creates an object, unless it exists already.
func create(ctx context.Context, c client.Client, o client.Object) error {
	if err := write.Create(ctx, c, o); client.IgnoreAlreadyExists(err) != nil {
		return fmt.Errorf("create %s: %w", o.GetName(), err)
	}
	return nil
}
