package restore

import (
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// backedUp are the kinds that docs/operations/disaster-recovery.md names, and the attachments, which it
// calls harmless. They are restored in this order, the least convenient one.
var backedUp = []schema.GroupVersionKind{
	v1alpha1.GroupVersion.WithKind("NVMeVolumeAttachment"), v1alpha1.GroupVersion.WithKind("Snapshot"),
	v1alpha1.GroupVersion.WithKind("NVMePartition"), v1alpha1.GroupVersion.WithKind("Volume"),
	v1alpha1.GroupVersion.WithKind("StorageNode"), v1alpha1.GroupVersion.WithKind("NVMeDeviceClaim"),
	{Version: "v1", Kind: "PersistentVolume"}, {Version: "v1", Kind: "PersistentVolumeClaim"},
}

func list(w *world.World, kinds []schema.GroupVersionKind) (all []unstructured.Unstructured) {
	for _, kind := range kinds {
		objects := &unstructured.UnstructuredList{}
		objects.SetGroupVersionKind(kind)
		w.Must(w.Client().List(w.T.Context(), objects))
		all = append(all, objects.Items...)
	}
	return all
}

// backUp reads the objects, and drops what a backup tool does not restore.
func backUp(w *world.World) []unstructured.Unstructured {
	all := list(w, backedUp)
	for _, o := range all {
		for _, field := range [][]string{{"status"}, {"metadata", "uid"}, {"metadata", "resourceVersion"}, {"metadata", "managedFields"}} {
			unstructured.RemoveNestedField(o.Object, field...)
		}
		for _, key := range []string{"pv.kubernetes.io/bind-completed", "pv.kubernetes.io/bound-by-controller"} {
			unstructured.RemoveNestedField(o.Object, "metadata", "annotations", key)
		}
		if o.GetKind() == "PersistentVolume" {
			unstructured.RemoveNestedField(o.Object, "spec", "claimRef", "uid")
			unstructured.RemoveNestedField(o.Object, "spec", "claimRef", "resourceVersion")
		}
	}
	return all
}

// lose removes those objects and DISTORT's kinds while none of its programs runs.
func lose(w *world.World) {
	ctx := w.T.Context()
	w.Must(flow.Eventually(ctx, "DISTORT's pods are gone", world.Patience, func(context.Context) (string, error) {
		for _, pod := range list(w, []schema.GroupVersionKind{{Version: "v1", Kind: "Pod"}}) {
			if pod.GetNamespace() == v1alpha1.DefaultNamespace {
				return pod.GetName(), nil
			}
		}
		return "", nil
	}))
	for _, o := range list(w, backedUp) {
		w.Must(client.IgnoreNotFound(w.Client().Delete(ctx, &o)))
		w.Must(flow.Eventually(ctx, o.GetName()+" is gone", world.Patience, func(ctx context.Context) (string, error) {
			err := w.Client().Patch(ctx, &o, client.RawPatch(client.Merge.Type(), []byte(`{"metadata":{"finalizers":null}}`)))
			if apierrors.IsNotFound(err) {
				return "", nil
			}
			return "it is there", err
		}))
	}
	w.Must(w.DeleteKinds(ctx))
}
