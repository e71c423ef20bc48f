// Package protection keeps data and access from ending with an object that somebody other
// than the driver deletes; see v1alpha1.Retained. It marks the driver's objects, and confirms
// the deletions that the driver asks for.
package protection

import (
	"context"
	"fmt"
	"sync/atomic"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/tracing"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/telemetry"
)

// Guard protects the objects of one driver. It is safe for concurrent use.
type Guard struct {
	client    client.Client
	live      client.Reader
	namespace string
	queue     workqueue.TypedRateLimitingInterface[item]
	// forbidden: the driver may not annotate all its objects, so it could not confirm.
	forbidden atomic.Bool
}

// Protect marks an object that is about to be created.
func (g *Guard) Protect(o client.Object) {
	if !g.forbidden.Load() {
		annotate(o, v1alpha1.DeletionProtectionAnnotation, "true")
	}
}

// Confirm lets the deletion of a protected object proceed. An object that is gone, or whose
// name another one has, needs none. With client.MergeFromWithOptimisticLock an object that
// has changed is a Conflict.
func (g *Guard) Confirm(ctx context.Context, o client.Object, options ...client.MergeFromOption) error {
	if !v1alpha1.DeletionProtected(o) {
		return nil
	}
	err := g.patch(ctx, o, v1alpha1.ConfirmDeleteAnnotation, string(o.GetUID()), options...)
	if replaced := apierrors.IsInvalid(err) || apierrors.IsConflict(err) && len(options) == 0; replaced || client.IgnoreNotFound(err) == nil {
		return nil
	}
	return fmt.Errorf("confirm the deletion of %s: %w", client.ObjectKeyFromObject(o), err)
}

// patch annotates exactly this object, and leaves the caller's copy alone.
func (g *Guard) patch(ctx context.Context, o client.Object, key, value string, options ...client.MergeFromOption) error {
	before, after := o.DeepCopyObject().(client.Object), o.DeepCopyObject().(client.Object)
	before.SetUID("") // so that the patch has the UID, which the API server compares
	annotate(after, key, value)
	if key == v1alpha1.ConfirmDeleteAnnotation {
		if _, part := v1alpha1.ReplicaOf(o); part {
			telemetry.MarkPhase(ctx, after, tracing.End) // each copy of a snapshot would derive another trace
		}
		// One empty entry clears managedFields, which the API server would update at each write until the object is gone.
		after.SetManagedFields([]metav1.ManagedFieldsEntry{{}})
	}
	return g.client.Patch(ctx, after, client.MergeFromWithOptions(before, options...))
}

func annotate(o client.Object, key, value string) {
	annotations := o.GetAnnotations()
	if annotations == nil {
		annotations = map[string]string{}
	}
	annotations[key] = value
	o.SetAnnotations(annotations)
}
