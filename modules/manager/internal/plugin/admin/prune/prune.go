// Package prune finds and deletes the volumes that have no PersistentVolume.
package prune

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/binding"
	"github.com/distort-io/distort/modules/manager/internal/plugin/admin"
)

// Volume is one without a PersistentVolume.
type Volume struct {
	Kind    v1alpha1.VolumeKind `json:"kind"`
	Name    string              `json:"name"`
	Node    string              `json:"node,omitempty"`
	Bytes   int64               `json:"bytes"`
	Created metav1.Time         `json:"created"`
	// Formatted is true if a pod has used its filesystem, or may have.
	Formatted bool `json:"formatted"`
	// InUse says why it is not deleted; it is empty if nothing uses it.
	InUse string `json:"inUse,omitempty"`

	object v1alpha1.Slice
}

// Find lists them. Every list must be readable: what cannot be seen may be in use.
func Find(ctx context.Context, reader client.Reader, now time.Time) ([]Volume, error) {
	missing, err := binding.Missing(ctx, reader, binding.ListOnce(reader), now)
	if err != nil {
		return nil, err
	}
	var claims corev1.PersistentVolumeClaimList
	var attachments v1alpha1.NVMeVolumeAttachmentList
	for _, list := range []client.ObjectList{&claims, &attachments} {
		if err := reader.List(ctx, list); err != nil {
			return nil, fmt.Errorf("list claims and attachments: %w", err)
		}
	}
	users, claimExists := map[string]string{}, map[string]bool{}
	for _, c := range claims.Items {
		claimExists[c.Namespace+"/"+c.Name] = true
		// Its provisioner still tries, or its PersistentVolume is yet to be restored.
		for _, name := range []string{identity.VolumeName("pvc-" + string(c.UID)), c.Spec.VolumeName} {
			users[name] = fmt.Sprintf("PersistentVolumeClaim %s/%s waits for it", c.Namespace, c.Name)
		}
	}
	for _, a := range attachments.Items {
		users[a.Spec.VolumeRef.Name] = "it is attached to node " + a.Spec.NodeID
		if parent, replica := v1alpha1.ReplicaOf(&a); replica && !v1alpha1.Deleting(&a) {
			users[parent.Name] = users[a.Spec.VolumeRef.Name]
		}
		if a.IsClient() { // its server may be between two nodes
			users[a.VolumeHandle().Name] = users[a.Spec.VolumeRef.Name]
		}
	}
	found := []Volume{}
	for _, s := range missing {
		if claim := s.GetAnnotations()[v1alpha1.RequestedByAnnotation]; claimExists[claim] && binding.Recoverable(s) {
			users[s.GetName()] = "it has the restored data of PersistentVolumeClaim " + claim + "; see kubectl distort recover"
		}
		found = append(found, Volume{
			Kind: s.GetReference().Kind, Name: s.GetName(), Node: s.GetTargetNode(), Bytes: max(s.GetSize(), s.GetActualSize()),
			Created: s.GetCreationTimestamp(), Formatted: s.GetFilesystemStatus() != nil, InUse: users[s.GetName()], object: s,
		})
	}
	return found, nil
}

// Choose returns the volumes with these names. It refuses all if one of them may not be deleted.
func Choose(found []Volume, names []string) ([]Volume, error) {
	var chosen []Volume
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		i := slices.IndexFunc(found, func(v Volume) bool { return v.Name == name })
		switch {
		case i < 0:
			return nil, fmt.Errorf("volume %q: must be one that is older than %s and has no PersistentVolume; nothing was deleted", name, binding.Grace)
		case found[i].InUse != "":
			return nil, fmt.Errorf("volume %q: %s; nothing was deleted", name, found[i].InUse)
		}
		chosen = append(chosen, found[i])
	}
	return chosen, nil
}

// Destroy confirms the deletion of the volume and its data, and starts it.
func (v Volume) Destroy(ctx context.Context, c client.Client) error {
	return admin.Destroy(ctx, c, v.object)
}
