package snapshots

import (
	"context"
	"errors"
	"strconv"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/progress"
	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
)

// objects creates, awaits and deletes single Snapshot objects.
type objects struct{ store *store.Store }

// build returns a new Snapshot of a plain volume or of a replica, without a name.
func (ob objects) build(ctx context.Context, source v1alpha1.Slice, fingerprint string, annotations map[string]string) (*v1alpha1.Snapshot, error) {
	o := &v1alpha1.Snapshot{
		ObjectMeta: metav1.ObjectMeta{Annotations: annotations, Finalizers: []string{v1alpha1.SliceFinalizer}},
		Spec: v1alpha1.SnapshotSpec{
			Source:             source.GetReference(),
			NodeName:           source.GetTargetNode(),
			Encrypted:          v1alpha1.SecurityOf(source).Encrypted,
			Encryption:         model.StorageOf(source).Encryption.DeepCopy(),
			RequestFingerprint: fingerprint,
		},
	}
	v1alpha1.CreateFor(o, source)
	if !hasRequester(o) && !hasRequester(source) {
		return o, nil // Neither was requested through Kubernetes, so there is no claim.
	}
	requested, err := ob.store.RequestedBytes(ctx, SourceOf(o))
	if err != nil {
		return nil, err
	}
	if requested > 0 {
		metav1.SetMetaDataAnnotation(&o.ObjectMeta, restoreSizeAnnotation, strconv.FormatInt(requested, 10))
	}
	return o, nil
}

func hasRequester(o metav1.Object) bool {
	return o.GetAnnotations()[v1alpha1.RequestedByAnnotation] != ""
}

// getOrCreate returns the Snapshot with this name. It calls build only if there is none yet.
func (ob objects) getOrCreate(ctx context.Context, name string, build func() (*v1alpha1.Snapshot, error)) (*v1alpha1.Snapshot, error) {
	watch := ob.store.Snapshots.Watch(name)
	defer watch.Close()
	return watch.GetOrCreate(ctx, build)
}

// awaitTaken waits until a snapshot is taken. It returns the Snapshot as it was last seen, also with an error.
func (ob objects) awaitTaken(ctx context.Context, o *v1alpha1.Snapshot) (*v1alpha1.Snapshot, error) {
	watch := ob.store.Snapshots.Watch(o.Name)
	defer watch.Close()
	return watch.Until(ctx, o, isTaken, progress.Snapshot)
}

// delete deletes a Snapshot and waits until it is gone. The argument cached says whether the cache has shown it.
func (ob objects) delete(ctx context.Context, o *v1alpha1.Snapshot, cached bool) error {
	watch := ob.store.Snapshots.Watch(o.Name)
	defer watch.Close()
	if err := ob.store.Delete(ctx, o); err != nil {
		return err
	}
	_, err := watch.UntilGone(ctx, o, cached, progress.Snapshot)
	return err
}

// deleteCopies does not wait for the agents, since one of them may be away for long. It waits for the cache, so that
// no later call lists or restores a deleted copy.
func (ob objects) deleteCopies(ctx context.Context, copies ...*v1alpha1.Snapshot) error {
	var failures []error
	for _, o := range copies {
		failures = append(failures, ob.store.Delete(ctx, o))
	}
	if err := errors.Join(failures...); err != nil {
		return err
	}
	for _, o := range copies {
		if err := ob.awaitDeleting(ctx, o); err != nil {
			return err
		}
	}
	return nil
}

// awaitDeleting waits until the cache lacks a Snapshot, or shows that it is being deleted.
func (ob objects) awaitDeleting(ctx context.Context, o *v1alpha1.Snapshot) error {
	watch := ob.store.Snapshots.Watch(o.Name)
	defer watch.Close()
	deleting := func(o *v1alpha1.Snapshot) (bool, error) { return v1alpha1.Deleting(o), nil }
	_, err := watch.UntilGoneOr(ctx, o, true, deleting, nil)
	return err
}

// isTaken reports whether a snapshot is ready. It returns refusal.ErrFailed if it never will be.
func isTaken(o *v1alpha1.Snapshot) (bool, error) {
	if o.Status.ReadyToUse {
		if o.Spec.Group != nil && !o.Status.Atomic {
			return false, refusal.Newf(refusal.ErrFailed, "the agent of node %s takes no group snapshots; upgrade it", o.Spec.NodeName)
		}
		return true, nil
	}
	c := meta.FindStatusCondition(o.Status.Conditions, v1alpha1.ConditionReadyToUse)
	if c == nil || o.Status.BackendGUID != "" {
		return false, nil
	}
	if o.Annotations[v1alpha1.AbandonDataAnnotation] == string(o.UID) {
		return false, refusal.Newf(refusal.ErrFailed, "Snapshot %s was abandoned before it was taken: %s", o.Name, progress.Condition(c))
	}
	switch c.Reason {
	case v1alpha1.ReasonSourceUnsupported, v1alpha1.ReasonSourceGone, v1alpha1.ReasonGroupBroken, v1alpha1.ReasonNoSpace:
		// A lack of space is not ErrNoCapacity here: external-snapshotter takes ResourceExhausted
		// for "still going on", and then the VolumeSnapshot cannot be deleted.
		return false, refusal.Newf(refusal.ErrFailed, "%s", progress.Condition(c))
	}
	return false, nil
}
