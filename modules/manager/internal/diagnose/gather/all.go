package gather

import (
	"context"
	"errors"
	"fmt"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/explain"
)

// All is a snapshot of every claim of the driver in a namespace, or in all when
// it is empty, and then also of every volume that no claim stands for. It lists
// each kind once.
func (g *Gatherer) All(ctx context.Context, namespace string) ([]explain.Snapshot, error) {
	reader, err := preload(ctx, g.Reader,
		&corev1.PersistentVolumeList{}, &corev1.PodList{}, &corev1.NodeList{}, &corev1.EventList{},
		&storagev1.StorageClassList{}, &storagev1.VolumeAttachmentList{}, &coordinationv1.LeaseList{},
		&v1alpha1.NVMePartitionList{}, &v1alpha1.NVMeDeviceList{}, &v1alpha1.RDMAStorageNodeList{}, &v1alpha1.NVMeVolumeAttachmentList{},
		&v1alpha1.VolumeList{}, &v1alpha1.StorageNodeList{}, &v1alpha1.VolumeMirrorList{},
	)
	if err != nil {
		return nil, err
	}
	inner := &Gatherer{Reader: reader, Namespace: g.Namespace, Now: g.Now, Network: g.Network, index: newIndex(reader, g.Namespace)}
	var claims corev1.PersistentVolumeClaimList
	if err := g.Reader.List(ctx, &claims, client.InNamespace(namespace)); err != nil {
		return nil, fmt.Errorf("list PersistentVolumeClaims: %w", err)
	}
	claims.Items = usersClaims(claims.Items)
	var all []explain.Snapshot
	claimed := map[types.UID]bool{}
	for i := range claims.Items {
		claim := &claims.Items[i]
		v := inner.start(explain.SubjectClaim, client.ObjectKeyFromObject(claim))
		v.s.Claim = claim
		v.readPods(ctx, client.ObjectKeyFromObject(claim))
		s, err := v.finish(ctx)
		switch {
		case errors.Is(err, ErrNotOurs), err == nil && !v.surelyOurs():
			continue
		case err != nil:
			return nil, err
		}
		if slice := s.Slice(); slice != nil {
			claimed[slice.GetUID()], claimed[types.UID(model.HandleOf(slice).UID)] = true, true
		}
		all = append(all, s)
	}
	if namespace != "" {
		return all, nil
	}
	claimless, err := inner.claimless(ctx, claimed)
	return append(all, claimless...), err
}

// surelyOurs reports whether something says that the claim is of the driver.
func (v *visit) surelyOurs() bool {
	claim := v.s.Claim
	return v.s.Volume != nil || v.s.Class != nil || v.s.Slice() != nil ||
		claim.Annotations["volume.kubernetes.io/storage-provisioner"] == v1alpha1.DriverName
}

// claimless are the volumes whose claim is gone or never came.
func (g *Gatherer) claimless(ctx context.Context, claimed map[types.UID]bool) ([]explain.Snapshot, error) {
	stored, err := Replicas(ctx, g.Reader)
	if err != nil && !missing(err) {
		return nil, err
	}
	var all []explain.Snapshot
	for _, p := range stored {
		if _, replica := v1alpha1.ReplicaOf(p); claimed[p.GetUID()] || replica && claimed[types.UID(model.HandleOf(p).UID)] {
			continue
		}
		v := g.startAt(p)
		v.s.Volume = read(ctx, v, explain.KindVolume, client.ObjectKey{Name: model.HandleOf(p).Name}, &corev1.PersistentVolume{})
		s, err := v.finish(ctx)
		if err != nil {
			return nil, err
		}
		all = append(all, s)
	}
	return all, nil
}
