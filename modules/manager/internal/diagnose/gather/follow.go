package gather

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/explain"
)

// finish follows the claim, whose pods are known, to everything behind it.
func (v *visit) finish(ctx context.Context) (explain.Snapshot, error) {
	if claim := v.s.Claim; claim != nil {
		v.s.Class = v.class(ctx)
		v.s.ClassError = v.classError(ctx)
		v.s.Volume = read(ctx, v, explain.KindVolume, client.ObjectKey{Name: claim.Spec.VolumeName}, &corev1.PersistentVolume{})
		if v.err == nil && !v.ours() {
			return explain.Snapshot{}, fmt.Errorf("PersistentVolumeClaim %s/%s: %w", claim.Namespace, claim.Name, ErrNotOurs)
		}
		v.readVolumeObject(ctx)
	}
	v.followVolumeObject(ctx)
	v.followClients(ctx)
	v.readStorageNodes(ctx)
	v.readComponents(ctx)
	v.followPods(ctx)
	return v.s, v.err
}

// readVolumeObject reads the volume's object: as the volume's handle says, else of whichever
// kind there is one under the name that csi-provisioner and distort-csi give it.
func (v *visit) readVolumeObject(ctx context.Context) {
	h := handle.Handle{Namespace: v.g.Namespace, Name: identity.VolumeName("pvc-" + string(v.s.Claim.UID))}
	if v.s.Volume != nil && v.s.Volume.Spec.CSI != nil {
		var err error
		if h, err = handle.Parse(v.s.Volume.Spec.CSI.VolumeHandle); err != nil {
			return
		}
	}
	if h.Kind != handle.VolumeMirror {
		v.readStored(ctx, h)
		if v.s.Slice() != nil && v.s.Slice().GetAnnotations()[v1alpha1.ReplicaOfAnnotation] == "" {
			return
		}
	}
	v.readReplica(ctx, read(ctx, v, explain.KindMirror, client.ObjectKey{Name: h.Name}, &v1alpha1.VolumeMirror{}))
}

// readReplica reads the one by which a mirror is judged. The mirror may be nil.
func (v *visit) readReplica(ctx context.Context, m *v1alpha1.VolumeMirror) {
	v.s.Mirror = m
	if m != nil {
		v.readStored(ctx, handle.Handle{Namespace: v.g.Namespace, Name: explain.Representative(v.s.Mirror)})
	}
}

// readStored reads an NVMePartition or a Volume; either of them if the handle has no kind.
func (v *visit) readStored(ctx context.Context, h handle.Handle) {
	v.s.Partition, v.s.Pooled = nil, nil
	if h.Kind != handle.Volume {
		v.s.Partition = read(ctx, v, explain.KindPartition, client.ObjectKey{Namespace: h.Namespace, Name: h.Name}, &v1alpha1.NVMePartition{})
	}
	if h.Kind != handle.NVMePartition && v.s.Partition == nil {
		v.s.Pooled = read(ctx, v, explain.KindPooled, client.ObjectKey{Name: h.Name}, &v1alpha1.Volume{})
	}
}

// startAt begins a visit at the object of a volume.
func (g *Gatherer) startAt(s v1alpha1.Slice) *visit {
	v := g.start(strings.ToLower(string(s.GetReference().Kind)), client.ObjectKeyFromObject(s))
	v.s.Partition, _ = s.(*v1alpha1.NVMePartition)
	v.s.Pooled, _ = s.(*v1alpha1.Volume)
	return v
}

// Slice is the snapshot of a volume as far as DISTORT's own objects go: claims and pods
// count as not readable. A Reader that is a cache has an index FieldTargetNode.
func (g *Gatherer) Slice(ctx context.Context, s v1alpha1.Slice) (explain.Snapshot, error) {
	v := g.startAt(s)
	v.s.Unreadable = []explain.Unreadable{{Kind: explain.KindClaim}, {Kind: explain.KindPod}, {Kind: explain.KindComponent}}
	v.readReplica(ctx, model.Of(s).Mirror)
	v.followVolumeObject(ctx)
	return v.s, v.err
}

// followVolumeObject reads the drive or pool, the storage node with its agent, and the
// attachments.
func (v *visit) followVolumeObject(ctx context.Context) {
	s := v.s.Slice()
	if s == nil || s.GetTargetNode() == "" {
		return
	}
	node := s.GetTargetNode()
	if p := v.s.Partition; p != nil {
		v.s.Device = read(ctx, v, explain.KindDevice, client.ObjectKey{Name: identity.DeviceName(node, p.Spec.ParentDeviceSerialNumber)}, &v1alpha1.NVMeDevice{})
		if d := v.s.Device; d == nil || d.Spec.NodeName != node {
			v.s.Device = read(ctx, v, explain.KindDevice, client.ObjectKey{Name: identity.SpareDeviceName(node, p.Spec.ParentDeviceSerialNumber)}, &v1alpha1.NVMeDevice{})
		}
	} else {
		v.s.Owner = read(ctx, v, explain.KindOwner, client.ObjectKey{Name: node}, &v1alpha1.StorageNode{})
	}
	v.s.Target = read(ctx, v, explain.KindTarget, client.ObjectKey{Name: node}, &v1alpha1.RDMAStorageNode{})
	v.s.Lease = read(ctx, v, explain.KindLease, client.ObjectKey{Namespace: v.g.Namespace, Name: v1alpha1.LeaseNamePrefix + node}, &coordinationv1.Lease{})
	v.readAttachments(ctx, s)
}

// readAttachments reads those of a volume on its storage node.
func (v *visit) readAttachments(ctx context.Context, s v1alpha1.Slice) {
	namespace := cmp.Or(s.GetNamespace(), v.g.Namespace)
	node := s.GetTargetNode()
	uid := v1alpha1.OriginalUID(s)
	var candidates v1alpha1.NVMeVolumeAttachmentList
	if indexed := v.g.index.attachmentsByVolume; indexed != nil {
		candidates.Items = indexed[uid]
	} else {
		v.list(ctx, explain.KindAttachment, "", &candidates, client.InNamespace(namespace), client.MatchingFields{FieldTargetNode: node}, client.UnsafeDisableDeepCopy)
	}
	for _, a := range candidates.Items {
		onNode := a.Namespace == namespace && a.Spec.TargetNode == node
		if onNode && a.Spec.VolumeRef.UID == uid {
			v.s.Attachments = append(v.s.Attachments, a)
		}
	}
}

// readStorageNodes reads those of the replicas. They only add to the diagnosis, so a user who may not read them misses no evidence.
func (v *visit) readStorageNodes(ctx context.Context) {
	volume := v.s.Slice()
	v.s.Network = v.g.Network
	if volume == nil || len(v.g.Network.Promised(v.s.Volume)) == 0 {
		return
	}
	if v.s.Mirror != nil {
		volume = v.s.Mirror
	}
	for _, r := range model.Of(volume).Replicas {
		var owner v1alpha1.StorageNode
		if r.Node != "" && !r.Guest && r.State != v1alpha1.ReplicaRemoving && v.g.Reader.Get(ctx, client.ObjectKey{Name: r.Node}, &owner) == nil {
			v.s.StorageNodes = append(v.s.StorageNodes, owner)
		}
	}
}

// followPods reads the nodes and their VolumeAttachments, and the warnings.
func (v *visit) followPods(ctx context.Context) {
	var consumers []string
	for i := range v.s.Pods {
		consumers = append(consumers, v.s.Pods[i].Spec.NodeName)
	}
	for i := range v.s.Attachments {
		consumers = append(consumers, v.s.Attachments[i].Spec.NodeID)
	}
	consumers = distinct(consumers)
	volume := v.volumeHandle()
	for _, node := range consumers {
		if volume == "" {
			break
		}
		if va := read(ctx, v, explain.KindVolumeAttachment, client.ObjectKey{Name: attachmentName(volume, node)}, &storagev1.VolumeAttachment{}); va != nil {
			v.s.VolumeAttachments = append(v.s.VolumeAttachments, *va)
		}
	}
	nodes := consumers
	if s := v.s.Slice(); s != nil {
		nodes = distinct(append(nodes, s.GetTargetNode()))
	}
	for _, node := range nodes {
		if n := read(ctx, v, explain.KindNode, client.ObjectKey{Name: node}, &corev1.Node{}); n != nil {
			v.s.Nodes = append(v.s.Nodes, *n)
		}
	}
	if claim := v.s.Claim; claim != nil {
		v.readEvents(ctx, claim.Namespace, claim.Name, claim.UID)
	} else if v.s.Volume != nil {
		v.readEvents(ctx, "", v.s.Volume.Name, v.s.Volume.UID)
	}
	for i := range v.s.Pods {
		v.readEvents(ctx, v.s.Pods[i].Namespace, v.s.Pods[i].Name, v.s.Pods[i].UID)
	}
}

func (v *visit) readEvents(ctx context.Context, namespace, name string, regarding types.UID) {
	if namespace == "" {
		namespace = corev1.NamespaceDefault // of events about cluster-scoped objects
	}
	var events corev1.EventList
	v.list(ctx, explain.KindEvent, "about "+name, &events, client.InNamespace(namespace),
		client.MatchingFields{fieldRegarding: string(regarding), fieldType: corev1.EventTypeWarning})
	v.s.Events = append(v.s.Events, events.Items...)
}

// volumeHandle is the CSI volume ID, as Kubernetes or as the agent has it.
func (v *visit) volumeHandle() string {
	switch {
	case v.s.Volume != nil && v.s.Volume.Spec.CSI != nil:
		return v.s.Volume.Spec.CSI.VolumeHandle
	case v.s.Slice() != nil:
		return handleOf(v.s.Slice())
	}
	return ""
}

// handleOf is the CSI volume ID; empty for a partition that its agent has not seen.
func handleOf(s v1alpha1.Slice) string {
	if p, ok := s.(*v1alpha1.NVMePartition); ok && p.Annotations[v1alpha1.ReplicaOfAnnotation] == "" {
		return p.Status.VolumeHandle
	}
	return model.HandleOf(s).String()
}

// attachmentName is the name that Kubernetes gives a VolumeAttachment
// (pkg/volume/csi, getAttachmentName).
func attachmentName(volume, node string) string {
	return fmt.Sprintf("csi-%x", sha256.Sum256([]byte(volume+v1alpha1.DriverName+node)))
}

// distinct sorts names and drops what is empty or repeated.
func distinct(names []string) []string {
	names = slices.DeleteFunc(slices.Clone(names), func(n string) bool { return n == "" })
	slices.Sort(names)
	return slices.Compact(names)
}
