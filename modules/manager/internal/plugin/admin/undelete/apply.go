package undelete

import (
	"context"
	"encoding/json"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/manager/internal/plugin/admin"
)

// Apply replaces the claim. Each step may be repeated, and the data is retained between any two.
func (p *Plan) Apply(ctx context.Context, c client.Client) error {
	steps := []func(context.Context, client.Client) error{p.retain, p.removeDeleted, p.createSuccessor, p.awaitBound, p.restorePolicy}
	for _, step := range steps {
		if err := step(ctx, c); err != nil {
			return err
		}
	}
	return nil
}

func (p *Plan) retain(ctx context.Context, c client.Client) error {
	text, err := json.Marshal(p.record)
	if err != nil {
		return err
	}
	return admin.Change(ctx, c, p.Volume, func() {
		p.Volume.Spec.PersistentVolumeReclaimPolicy = corev1.PersistentVolumeReclaimRetain
		metav1.SetMetaDataAnnotation(&p.Volume.ObjectMeta, recordAnnotation, string(text))
	})
}

func (p *Plan) removeDeleted(ctx context.Context, c client.Client) error {
	if p.deleted == nil {
		return nil
	}
	return client.IgnoreNotFound(admin.Change(ctx, c, p.deleted, func() { p.deleted.Finalizers = nil }))
}

// createSuccessor creates the claim, and reserves the volume for it. A claim of that name that a
// StatefulSet has created meanwhile is used as well, unless it has got another volume.
func (p *Plan) createSuccessor(ctx context.Context, c client.Client) error {
	claim := p.record.Claim.DeepCopy()
	key := client.ObjectKeyFromObject(claim)
	err := c.Create(ctx, claim)
	if apierrors.IsAlreadyExists(err) {
		claim = &corev1.PersistentVolumeClaim{}
		err = c.Get(ctx, key, claim)
	}
	if err != nil {
		return fmt.Errorf("create claim %s; PersistentVolume %s keeps the data, and the command may be repeated: %w", key, p.Volume.Name, err)
	}
	if other := claim.Spec.VolumeName; other != "" && other != p.Volume.Name {
		return fmt.Errorf("claim %s was created again and has the volume %s; delete it and repeat the command. PersistentVolume %s keeps the data", key, other, p.Volume.Name)
	}
	return admin.Change(ctx, c, p.Volume, func() {
		p.Volume.Spec.ClaimRef = &corev1.ObjectReference{
			APIVersion: "v1", Kind: "PersistentVolumeClaim", Namespace: claim.Namespace, Name: claim.Name, UID: claim.UID,
		}
	})
}

// awaitBound waits until the volume is no longer Released, which with its former policy would have it deleted.
func (p *Plan) awaitBound(ctx context.Context, c client.Client) error {
	key := client.ObjectKeyFromObject(p.record.Claim)
	return admin.Await(ctx, func() (string, error) {
		claim := &corev1.PersistentVolumeClaim{}
		if err := c.Get(ctx, key, claim); err != nil {
			return "", fmt.Errorf("read claim %s: %w", key, err)
		}
		if claim.Status.Phase != corev1.ClaimBound || claim.Spec.VolumeName != p.Volume.Name {
			return fmt.Sprintf("Kubernetes to bind claim %s to PersistentVolume %s", key, p.Volume.Name), nil
		}
		return "", nil
	})
}

func (p *Plan) restorePolicy(ctx context.Context, c client.Client) error {
	return admin.Change(ctx, c, p.Volume, func() {
		p.Volume.Spec.PersistentVolumeReclaimPolicy = p.record.ReclaimPolicy
		delete(p.Volume.Annotations, recordAnnotation)
	})
}
