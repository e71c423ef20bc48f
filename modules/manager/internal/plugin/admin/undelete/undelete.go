// Package undelete takes back the deletion of a claim that Kubernetes still holds.
//
// A deletion cannot be withdrawn, so the claim is replaced by an equal one on the same PersistentVolume.
// That is retained meanwhile, and carries what a repeated command needs to finish the job.
package undelete

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/manager/internal/diagnose/explain"
	"github.com/distort-io/distort/modules/manager/internal/kube/pvhandle"
)

const (
	// recordAnnotation saves a claim while it is being replaced, so that an interrupted command can continue when it is run
	// again.
	//
	//   - Annotation on: PersistentVolume
	//   - Set by: `kubectl distort undelete`
	//   - Value: JSON with the claim to create and the reclaim policy to restore
	recordAnnotation = "storage.distort.io/undeleting"
	// podFinalizer keeps a claim while pods use it.
	podFinalizer = "kubernetes.io/pvc-protection"
)

// record is what must outlast the deleted claim.
type record struct {
	// Claim is the one to create.
	Claim *corev1.PersistentVolumeClaim `json:"claim"`
	// ReclaimPolicy is the one that the PersistentVolume gets back.
	ReclaimPolicy corev1.PersistentVolumeReclaimPolicy `json:"reclaimPolicy"`
}

// Plan replaces one claim.
type Plan struct {
	// Volume is the claim's PersistentVolume.
	Volume *corev1.PersistentVolume

	record record
	// deleted is the claim that is being deleted. It is nil if an earlier command has removed it.
	deleted *corev1.PersistentVolumeClaim
}

// Find returns the plan for a claim that is being deleted, or the rest of one that was interrupted.
func Find(ctx context.Context, reader client.Reader, key client.ObjectKey) (*Plan, error) {
	claim := &corev1.PersistentVolumeClaim{}
	err := reader.Get(ctx, key, claim)
	if client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("read claim %s: %w", key, err)
	}
	if claim.DeletionTimestamp != nil {
		return planFor(ctx, reader, claim)
	}
	gone := apierrors.IsNotFound(err)
	plan, err := findInterrupted(ctx, reader, key)
	if plan != nil || err != nil {
		return plan, err
	}
	if gone {
		return nil, fmt.Errorf("claim %s: does not exist; only one that is still Terminating can be undeleted", key)
	}
	return nil, fmt.Errorf("claim %s: is not being deleted", key)
}

func planFor(ctx context.Context, reader client.Reader, claim *corev1.PersistentVolumeClaim) (*Plan, error) {
	key := client.ObjectKeyFromObject(claim)
	if claim.Status.Phase != corev1.ClaimBound {
		return nil, fmt.Errorf("claim %s: must be Bound, and is %s", key, claim.Status.Phase)
	}
	volume := &corev1.PersistentVolume{}
	if err := reader.Get(ctx, client.ObjectKey{Name: claim.Spec.VolumeName}, volume); err != nil {
		return nil, fmt.Errorf("read PersistentVolume %s: %w", claim.Spec.VolumeName, err)
	}
	if _, ours := pvhandle.Of(volume); !ours {
		return nil, fmt.Errorf("claim %s: must have a volume of DISTORT", key)
	}
	if volume.DeletionTimestamp != nil {
		return nil, fmt.Errorf("claim %s: its PersistentVolume %s is being deleted too", key, volume.Name)
	}
	if err := checkReplaceable(ctx, reader, claim); err != nil {
		return nil, err
	}
	plan := &Plan{Volume: volume, deleted: claim}
	plan.record = record{Claim: successor(claim, volume), ReclaimPolicy: volume.Spec.PersistentVolumeReclaimPolicy}
	if _, begun := volume.Annotations[recordAnnotation]; begun {
		return plan, plan.readRecord()
	}
	return plan, nil
}

// checkReplaceable fails if something other than a clone or a pod holds the claim. A pod keeps its mount, which
// belongs to the PersistentVolume.
func checkReplaceable(ctx context.Context, reader client.Reader, claim *corev1.PersistentVolumeClaim) error {
	key := client.ObjectKeyFromObject(claim)
	namespace := &corev1.Namespace{}
	if err := reader.Get(ctx, client.ObjectKey{Name: claim.Namespace}, namespace); err != nil {
		return fmt.Errorf("read namespace %s: %w", claim.Namespace, err)
	}
	if namespace.DeletionTimestamp != nil {
		return fmt.Errorf("claim %s: its namespace is being deleted, so it cannot be created again", key)
	}
	if owner := metav1.GetControllerOf(claim); owner != nil && owner.Kind == "Pod" {
		return fmt.Errorf("claim %s: is an ephemeral volume of pod %s, and ends with that pod", key, owner.Name)
	}
	for _, finalizer := range claim.Finalizers {
		if finalizer != explain.CloneFinalizer && finalizer != podFinalizer {
			return fmt.Errorf("claim %s: has the finalizer %s; wait until its owner has removed that", key, finalizer)
		}
	}
	return nil
}

// successor returns a claim like the deleted one that Kubernetes will bind to the volume. It has no owners,
// which may be gone and would have it deleted again.
func successor(deleted *corev1.PersistentVolumeClaim, volume *corev1.PersistentVolume) *corev1.PersistentVolumeClaim {
	annotations := maps.Clone(deleted.Annotations)
	delete(annotations, "pv.kubernetes.io/bind-completed")
	delete(annotations, "pv.kubernetes.io/bound-by-controller")
	claim := &corev1.PersistentVolumeClaim{
		ObjectMeta: metav1.ObjectMeta{Namespace: deleted.Namespace, Name: deleted.Name, Labels: deleted.Labels, Annotations: annotations},
		Spec:       *deleted.Spec.DeepCopy(),
	}
	if slices.Contains(deleted.Finalizers, explain.CloneFinalizer) {
		claim.Finalizers = []string{explain.CloneFinalizer} // csi-provisioner would add it only at its next attempt
	}
	claim.Spec.DataSource = nil
	claim.Spec.DataSourceRef = nil
	// A claim binds only to a volume that has what it asks for, so a change that was under way is dropped.
	claim.Spec.VolumeAttributesClassName = volume.Spec.VolumeAttributesClassName
	size := volume.Spec.Capacity.Storage()
	if claim.Spec.Resources.Requests.Storage().Cmp(*size) > 0 {
		claim.Spec.Resources.Requests[corev1.ResourceStorage] = *size
	}
	return claim
}

// findInterrupted returns the plan that an earlier command has left on a PersistentVolume of this claim, or nil.
func findInterrupted(ctx context.Context, reader client.Reader, key client.ObjectKey) (*Plan, error) {
	var volumes corev1.PersistentVolumeList
	if err := reader.List(ctx, &volumes); err != nil {
		return nil, fmt.Errorf("list PersistentVolumes: %w", err)
	}
	for i := range volumes.Items {
		volume := &volumes.Items[i]
		ref := volume.Spec.ClaimRef
		if volume.Annotations[recordAnnotation] == "" || ref == nil {
			continue
		}
		if ref.Namespace == key.Namespace && ref.Name == key.Name {
			plan := &Plan{Volume: volume}
			return plan, plan.readRecord()
		}
	}
	return nil, nil
}

func (p *Plan) readRecord() error {
	p.record = record{}
	if err := json.Unmarshal([]byte(p.Volume.Annotations[recordAnnotation]), &p.record); err != nil {
		return fmt.Errorf("PersistentVolume %s: annotation %s: %w", p.Volume.Name, recordAnnotation, err)
	}
	if p.record.Claim == nil {
		return fmt.Errorf("PersistentVolume %s: annotation %s: must have a claim", p.Volume.Name, recordAnnotation)
	}
	return nil
}
