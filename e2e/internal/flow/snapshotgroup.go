package flow

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

func (f *Flow) groupSnapshot(name string) *unstructured.Unstructured {
	object := snapshotObject("", f.Namespace, name)
	object.SetGroupVersionKind(schema.GroupVersionKind{Group: "groupsnapshot.storage.k8s.io", Version: "v1", Kind: "VolumeGroupSnapshot"})
	return object
}

// TakeGroupSnapshot makes a VolumeGroupSnapshot of all claims in the namespace, and waits until
// it is ready. It returns the names of its VolumeSnapshots by those of the claims.
func (f *Flow) TakeGroupSnapshot(ctx context.Context, name, class string) (map[string]string, error) {
	group := f.groupSnapshot(name)
	group.Object["spec"] = map[string]any{"volumeGroupSnapshotClassName": class, "source": map[string]any{"selector": map[string]any{}}}
	if err := f.client.Create(ctx, group); err != nil {
		return nil, fmt.Errorf("make VolumeGroupSnapshot %s: %w", name, err)
	}
	if err := f.waitReadyToUse(ctx, group); err != nil {
		return nil, err
	}
	all := &unstructured.UnstructuredList{}
	all.SetGroupVersionKind(snapshotGroup.WithKind("VolumeSnapshotList"))
	if err := f.client.List(ctx, all, client.InNamespace(f.Namespace)); err != nil {
		return nil, fmt.Errorf("list VolumeSnapshots: %w", err)
	}
	members := map[string]string{}
	for _, s := range all.Items {
		claim, _, err := unstructured.NestedString(s.Object, "spec", "source", "persistentVolumeClaimName")
		if err != nil {
			return nil, err
		}
		if owners := s.GetOwnerReferences(); len(owners) > 0 && owners[0].UID == group.GetUID() {
			members[claim] = s.GetName()
		}
	}
	return members, nil
}

// DeleteGroupSnapshot deletes a VolumeGroupSnapshot and waits until it is gone.
func (f *Flow) DeleteGroupSnapshot(ctx context.Context, name string) error {
	return f.deleteAndWait(ctx, f.groupSnapshot(name))
}
