package world

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Lose removes an object without anything that its deletion would cause. It leaves in o what a backup tool would create again.
func (w *World) Lose(o client.Object) {
	w.T.Helper()
	ctx, key := w.T.Context(), client.ObjectKeyFromObject(o)
	w.Must(w.Client().Get(ctx, key, o))
	w.Must(w.Client().Delete(ctx, o))
	release := client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))
	w.Must(client.IgnoreNotFound(w.Client().Patch(ctx, o.DeepCopyObject().(client.Object), release)))
	o.SetUID("")
	o.SetResourceVersion("")
	o.SetManagedFields(nil)
	delete(o.GetAnnotations(), "pv.kubernetes.io/bind-completed")
	delete(o.GetAnnotations(), "pv.kubernetes.io/bound-by-controller")
}

// Unbind loses the PersistentVolume and the claim of a detached volume, and returns them.
func (w *World) Unbind(v *Volume) (*corev1.PersistentVolume, *corev1.PersistentVolumeClaim) {
	w.T.Helper()
	pv := &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: v.Volume}}
	claim := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: w.Namespace, Name: v.Claim}}
	w.Lose(pv)
	w.Lose(claim)
	return pv, claim
}
