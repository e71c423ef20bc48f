package flow

import (
	"cmp"
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// snapshotGroup is the API group of VolumeSnapshots.
var snapshotGroup = schema.GroupVersion{Group: "snapshot.storage.k8s.io", Version: "v1"}

// FromSnapshot has a claim's volume made of a VolumeSnapshot.
func FromSnapshot(name string) *corev1.TypedLocalObjectReference {
	return &corev1.TypedLocalObjectReference{APIGroup: &snapshotGroup.Group, Kind: "VolumeSnapshot", Name: name}
}

// FromClaim has a claim's volume made of another claim's.
func FromClaim(name string) *corev1.TypedLocalObjectReference {
	return &corev1.TypedLocalObjectReference{Kind: "PersistentVolumeClaim", Name: name}
}

func snapshotObject(kind, namespace, name string) *unstructured.Unstructured {
	object := &unstructured.Unstructured{}
	object.SetGroupVersionKind(snapshotGroup.WithKind(kind))
	object.SetNamespace(namespace)
	object.SetName(name)
	return object
}

func (f *Flow) waitReadyToUse(ctx context.Context, object *unstructured.Unstructured) error {
	return f.Eventually(ctx, object.GetKind()+" "+object.GetName()+" is ready to use", func(ctx context.Context) (string, error) {
		if err := f.client.Get(ctx, client.ObjectKeyFromObject(object), object); err != nil {
			return "", err
		}
		if ready, _, err := unstructured.NestedBool(object.Object, "status", "readyToUse"); err != nil || ready {
			return "", err
		}
		return fmt.Sprintf("its status is %v", object.Object["status"]), nil
	})
}

// RequestSnapshot creates a VolumeSnapshot of a claim, without waiting.
func (f *Flow) RequestSnapshot(ctx context.Context, name, class, claim string) (*unstructured.Unstructured, error) {
	object := snapshotObject("VolumeSnapshot", f.Namespace, name)
	object.Object["spec"] = map[string]any{
		"volumeSnapshotClassName": class, "source": map[string]any{"persistentVolumeClaimName": claim},
	}
	if err := f.client.Create(ctx, object); err != nil {
		return nil, fmt.Errorf("make VolumeSnapshot %s: %w", name, err)
	}
	return object, nil
}

// TakeSnapshot is RequestSnapshot, and waits until it can be restored. It returns the Snapshot behind it.
func (f *Flow) TakeSnapshot(ctx context.Context, name, class, claim string) (*v1alpha1.Snapshot, error) {
	object, err := f.RequestSnapshot(ctx, name, class, claim)
	if err == nil {
		err = f.waitReadyToUse(ctx, object)
	}
	if err != nil {
		return nil, err
	}
	var all v1alpha1.SnapshotList
	if err := f.client.List(ctx, &all); err != nil {
		return nil, fmt.Errorf("snapshot of VolumeSnapshot %s: %w", name, err)
	}
	for i := range all.Items {
		if parent, _ := v1alpha1.ReplicaOf(&all.Items[i]); cmp.Or(parent.Name, all.Items[i].Name) == snapshotName(object) {
			return &all.Items[i], nil
		}
	}
	return nil, fmt.Errorf("VolumeSnapshot %s has no Snapshot", name)
}

// BindSnapshot makes the VolumeSnapshot that a VolumeSnapshotContent is reserved for, and waits until
// it is ready. Deleting it deletes the snapshot.
func (f *Flow) BindSnapshot(ctx context.Context, name, content string) error {
	policy := client.RawPatch(client.Merge.Type(), []byte(`{"spec":{"deletionPolicy":"Delete"}}`))
	if err := f.client.Patch(ctx, snapshotObject("VolumeSnapshotContent", "", content), policy); err != nil {
		return fmt.Errorf("change VolumeSnapshotContent %s: %w", content, err)
	}
	object := snapshotObject("VolumeSnapshot", f.Namespace, name)
	object.Object["spec"] = map[string]any{"source": map[string]any{"volumeSnapshotContentName": content}}
	if err := f.client.Create(ctx, object); err != nil {
		return fmt.Errorf("make VolumeSnapshot %s: %w", name, err)
	}
	return f.waitReadyToUse(ctx, object)
}

// DeleteSnapshot deletes a VolumeSnapshot and waits until it, its content and the
// Snapshot behind it are gone.
func (f *Flow) DeleteSnapshot(ctx context.Context, name string) error {
	object := snapshotObject("VolumeSnapshot", f.Namespace, name)
	if err := f.client.Get(ctx, client.ObjectKeyFromObject(object), object); err != nil {
		return fmt.Errorf("delete VolumeSnapshot %s: %w", name, err)
	}
	content := contentOf(object)
	snapshot := &v1alpha1.Snapshot{ObjectMeta: metav1.ObjectMeta{Name: snapshotName(object)}}
	if err := f.deleteAndWait(ctx, object); err != nil {
		return err
	}
	for _, behind := range []client.Object{content, snapshot} {
		if err := f.waitGone(ctx, behind); err != nil {
			return err
		}
	}
	return nil
}

// Annotations of a VolumeSnapshotContent, by csi-snapshotter and by the snapshot controller.
const (
	beingCreated = "snapshot.storage.kubernetes.io/volumesnapshot-being-created"
	beingDeleted = "snapshot.storage.kubernetes.io/volumesnapshot-being-deleted"
)

// DeleteSnapshotAsIfJustReady is DeleteSnapshot for a deletion that csi-snapshotter sees before it
// has removed its annotation. It then removes that, and ignores the event of its own change.
func (f *Flow) DeleteSnapshotAsIfJustReady(ctx context.Context, name string) error {
	object := snapshotObject("VolumeSnapshot", f.Namespace, name)
	if err := f.client.Get(ctx, client.ObjectKeyFromObject(object), object); err != nil {
		return fmt.Errorf("delete VolumeSnapshot %s: %w", name, err)
	}
	content := contentOf(object)
	annotate := client.RawPatch(client.Merge.Type(), fmt.Appendf(nil, `{"metadata":{"annotations":{%q:"yes",%q:"yes"}}}`, beingCreated, beingDeleted))
	if err := f.client.Patch(ctx, content, annotate); err != nil {
		return fmt.Errorf("annotate VolumeSnapshotContent %s: %w", content.GetName(), err)
	}
	// The first patch wakes the sidecar. The second adds only its own annotation, and does not.
	err := f.Eventually(ctx, "csi-snapshotter removes its annotation", func(ctx context.Context) (string, error) {
		err := f.client.Get(ctx, client.ObjectKeyFromObject(content), content)
		return content.GetAnnotations()[beingCreated], err
	})
	if err != nil {
		return err
	}
	if err := f.client.Patch(ctx, content, annotate); err != nil {
		return fmt.Errorf("annotate VolumeSnapshotContent %s: %w", content.GetName(), err)
	}
	return f.DeleteSnapshot(ctx, name)
}

// contentOf names the VolumeSnapshotContent of a VolumeSnapshot that was taken of a claim.
func contentOf(object *unstructured.Unstructured) *unstructured.Unstructured {
	return snapshotObject("VolumeSnapshotContent", "", "snapcontent-"+string(object.GetUID()))
}

// snapshotName is the name of the Snapshot of a VolumeSnapshot: the sidecar names
// snapshots after its UID.
func snapshotName(object *unstructured.Unstructured) string {
	return identity.VolumeName("snapshot-" + string(object.GetUID()))
}
