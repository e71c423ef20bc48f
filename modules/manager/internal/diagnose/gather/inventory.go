package gather

import (
	"context"
	"fmt"
	"slices"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/explain"
	"github.com/distort-io/distort/modules/manager/internal/kube/pvhandle"
)

// Inventory is everything that holds volumes and everything that uses them.
type Inventory struct {
	Targets     []v1alpha1.RDMAStorageNode
	Owners      []v1alpha1.StorageNode
	Devices     []v1alpha1.NVMeDevice
	Claims      []v1alpha1.NVMeDeviceClaim
	Partitions  []v1alpha1.NVMePartition
	Pooled      []v1alpha1.Volume
	Mirrors     []v1alpha1.VolumeMirror
	Snapshots   []v1alpha1.Snapshot
	Attachments []v1alpha1.NVMeVolumeAttachment
	// Leases are those in the driver's namespace.
	Leases  []coordinationv1.Lease
	Volumes []corev1.PersistentVolume
	Pods    []corev1.Pod
	Nodes   []corev1.Node
	Budgets []policyv1.PodDisruptionBudget

	Unreadable []explain.Unreadable
}

// Storage reads what holds volumes. Without the drives and the partitions there
// is nothing to say, so that they must be readable.
func (g *Gatherer) Storage(ctx context.Context) (*Inventory, error) {
	v := g.start("", client.ObjectKey{})
	var (
		targets    v1alpha1.RDMAStorageNodeList
		owners     v1alpha1.StorageNodeList
		devices    v1alpha1.NVMeDeviceList
		claims     v1alpha1.NVMeDeviceClaimList
		partitions v1alpha1.NVMePartitionList
		pooled     v1alpha1.VolumeList
		mirrors    v1alpha1.VolumeMirrorList
		volumes    corev1.PersistentVolumeList
	)
	for _, needed := range []client.ObjectList{&devices, &partitions} {
		if err := g.Reader.List(ctx, needed); err != nil {
			return nil, fmt.Errorf("read the inventory: %w", err)
		}
	}
	v.list(ctx, explain.KindTarget, "", &targets)
	v.list(ctx, explain.KindOwner, "", &owners)
	v.list(ctx, explain.KindPooled, "", &pooled)
	v.list(ctx, explain.KindMirror, "", &mirrors)
	v.list(ctx, "NVMeDeviceClaim", "", &claims)
	v.list(ctx, explain.KindVolume, "", &volumes)
	return &Inventory{
		Targets: targets.Items, Owners: owners.Items, Devices: devices.Items, Claims: claims.Items, Partitions: partitions.Items,
		Pooled: pooled.Items, Mirrors: mirrors.Items, Volumes: volumes.Items, Unreadable: v.s.Unreadable,
	}, v.err
}

// Everything reads what Storage does, and what uses it.
func (g *Gatherer) Everything(ctx context.Context) (*Inventory, error) {
	i, err := g.Storage(ctx)
	if err != nil {
		return nil, err
	}
	v := g.start("", client.ObjectKey{})
	var (
		attachments v1alpha1.NVMeVolumeAttachmentList
		snapshots   v1alpha1.SnapshotList
		leases      coordinationv1.LeaseList
		pods        corev1.PodList
		nodes       corev1.NodeList
		budgets     policyv1.PodDisruptionBudgetList
	)
	v.list(ctx, explain.KindAttachment, "", &attachments)
	v.list(ctx, explain.KindLease, "", &leases, client.InNamespace(g.Namespace))
	v.list(ctx, explain.KindPod, "", &pods)
	v.list(ctx, explain.KindNode, "", &nodes)
	v.list(ctx, "PodDisruptionBudget", "", &budgets)
	i.Attachments, i.Leases, i.Pods, i.Nodes, i.Budgets = attachments.Items, leases.Items, pods.Items, nodes.Items, budgets.Items
	v.list(ctx, "Snapshot", "", &snapshots)
	i.Snapshots = snapshots.Items
	i.Unreadable = append(i.Unreadable, v.s.Unreadable...)
	return i, v.err
}

// Slices are the volumes of drives and of pools.
func (i *Inventory) Slices() []v1alpha1.Slice {
	all := make([]v1alpha1.Slice, 0, len(i.Partitions)+len(i.Pooled))
	for j := range i.Partitions {
		all = append(all, &i.Partitions[j])
	}
	for j := range i.Pooled {
		all = append(all, &i.Pooled[j])
	}
	return all
}

// MirrorOf is the replicated volume that a replica belongs to; nil if there is none.
func (i *Inventory) MirrorOf(s v1alpha1.Slice) *v1alpha1.VolumeMirror {
	parent, replica := v1alpha1.ReplicaOf(s)
	for j := 0; replica && j < len(i.Mirrors); j++ {
		if m := &i.Mirrors[j]; m.Name == parent.Name && m.VolumeHandle() == parent {
			return m
		}
	}
	return nil
}

// Claimable are the volumes as claims see them: a replicated volume stands in the place of its replicas.
func (i *Inventory) Claimable() []v1alpha1.Slice {
	var mirrors []v1alpha1.Slice
	known := map[handle.Handle]bool{}
	for j := range i.Mirrors {
		if m := &i.Mirrors[j]; !m.AwaitsOrigin() {
			mirrors, known[m.VolumeHandle()] = append(mirrors, m), true
		}
	}
	return append(slices.DeleteFunc(i.Slices(), func(s v1alpha1.Slice) bool { return known[model.HandleOf(s)] }), mirrors...)
}

// VolumeOf is the PersistentVolume of a volume, nil when none is known.
func (i *Inventory) VolumeOf(p v1alpha1.Slice) *corev1.PersistentVolume {
	ids := handlesOf(p)
	for j := range i.Volumes {
		pv := &i.Volumes[j]
		if csi := pv.Spec.CSI; csi != nil && slices.Contains(ids, csi.VolumeHandle) && ofUser(pv) {
			return pv
		}
	}
	return nil
}

// handlesOf are the texts by which a PersistentVolume can name a volume. Comparing texts is much faster than parsing each handle.
func handlesOf(p v1alpha1.Slice) []string {
	id := handleOf(p)
	if id == "" {
		return nil
	}
	shared := model.HandleOf(p)
	shared.Shared = true
	return []string{id, shared.String()}
}

// ofUser reports whether a PersistentVolume is DISTORT's, and not that of an NFS server.
func ofUser(pv *corev1.PersistentVolume) bool {
	return pv.Spec.CSI != nil && pv.Spec.CSI.Driver == v1alpha1.DriverName && !pvhandle.OfServer(pv)
}

// ClaimIndex replaces ClaimOf for a caller that asks about every volume. Its keys are handles.
type ClaimIndex map[string]client.ObjectKey

// IndexClaims returns the claims that the PersistentVolumes name.
func (i *Inventory) IndexClaims() ClaimIndex {
	claims := ClaimIndex{}
	// If two PersistentVolumes have the same handle, the first one counts.
	for j := range slices.Backward(i.Volumes) {
		pv := &i.Volumes[j]
		if ref := pv.Spec.ClaimRef; ref != nil && ofUser(pv) {
			claims[pv.Spec.CSI.VolumeHandle] = client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}
		}
	}
	return claims
}

// Of returns "namespace/name" of a volume's claim. It is empty when none is known.
func (c ClaimIndex) Of(p v1alpha1.Slice) string {
	for _, id := range handlesOf(p) {
		if claim, found := c[id]; found {
			return claim.String()
		}
	}
	return ""
}

// ClaimOf is the claim of a volume, false when none is known.
func (i *Inventory) ClaimOf(p v1alpha1.Slice) (client.ObjectKey, bool) {
	v := i.VolumeOf(p)
	if v == nil || v.Spec.ClaimRef == nil {
		return client.ObjectKey{}, false
	}
	return client.ObjectKey{Namespace: v.Spec.ClaimRef.Namespace, Name: v.Spec.ClaimRef.Name}, true
}

// Released reports whether the claim of a PersistentVolume was deleted. Another claim may have that name now.
func Released(v *corev1.PersistentVolume) bool {
	return v.Status.Phase == corev1.VolumeReleased || v.Status.Phase == corev1.VolumeFailed
}

// PodsOf are the pods that use a volume's claim and have not ended.
func (i *Inventory) PodsOf(p v1alpha1.Slice) []*corev1.Pod {
	claim, ok := i.ClaimOf(p)
	if !ok || Released(i.VolumeOf(p)) {
		return nil
	}
	var pods []*corev1.Pod
	for j := range i.Pods {
		pod := &i.Pods[j]
		if pod.Namespace == claim.Namespace && pod.Status.Phase != corev1.PodSucceeded && pod.Status.Phase != corev1.PodFailed &&
			slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return explain.ClaimName(pod, &v) == claim.Name }) {
			pods = append(pods, pod)
		}
	}
	return pods
}
