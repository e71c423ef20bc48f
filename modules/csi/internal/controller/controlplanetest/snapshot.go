package controlplanetest

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// takeOrDrop takes a snapshot, or takes it away.
func (s *Stub) takeOrDrop(ctx context.Context, b Behaviour, o *v1alpha1.Snapshot) error {
	old := o.DeepCopy()
	st := &o.Status
	switch {
	case v1alpha1.Deleting(o) && b.HoldDelete:
		setCondition(o, &st.Conditions, v1alpha1.ConditionReadyToUse, false, v1alpha1.ReasonDeleting, "held by the test")
		return s.patchStatus(ctx, o, old)
	case v1alpha1.Deleting(o):
		controllerutil.RemoveFinalizer(o, v1alpha1.SliceFinalizer)
		return client.IgnoreNotFound(s.client.Patch(ctx, o, client.MergeFrom(old)))
	case st.BackendGUID != "":
		return nil
	case b.RefuseSnapshot != "":
		setCondition(o, &st.Conditions, v1alpha1.ConditionReadyToUse, false, b.RefuseSnapshot, "refused by the test")
		return s.patchStatus(ctx, o, old)
	}
	v := v1alpha1.NewSlice(o.Spec.Source.Kind)
	if err := s.client.Get(ctx, client.ObjectKey{Namespace: o.Spec.Source.Namespace, Name: o.Spec.Source.Name}, v); err != nil {
		return client.IgnoreNotFound(err)
	}
	at := metav1.Now()
	st.Size, st.CreatedAt, st.ReadyToUse, st.PoolGUID = v.GetActualSize(), &at, true, PoolGUID
	st.Atomic = o.Spec.Group != nil && !b.IgnoreGroups
	st.Filesystem = v.GetFilesystemStatus().DeepCopy()
	st.BackendName, st.BackendGUID = v.GetName()+"@"+o.Name, "2"
	setCondition(o, &st.Conditions, v1alpha1.ConditionReadyToUse, true, v1alpha1.ReasonSnapshotTaken, "taken")
	return s.patchStatus(ctx, o, old)
}
