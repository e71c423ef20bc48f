package controller

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/inventory"
	"github.com/distort-io/distort/modules/csi/internal/features"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// indexVolumeUID and indexNodeID find the attachments of a volume and of a node
// in the cache.
const (
	indexVolumeUID = "spec.volumeRef.uid"
	indexNodeID    = "spec.nodeID"
)

// registerReads starts the informers behind the reads of this file.
func registerReads(ctx context.Context, c cache.Cache) error {
	if err := errors.Join(
		inventory.AddIndex(ctx, c, newAttachment(), indexVolumeUID, func(a *v1alpha1.NVMeVolumeAttachment) string { return string(a.Spec.VolumeRef.UID) }),
		inventory.AddIndex(ctx, c, newAttachment(), indexNodeID, func(a *v1alpha1.NVMeVolumeAttachment) string { return a.Spec.NodeID }),
		inventory.AddIndex(ctx, c, newSnapshot(), indexCopyOf, copyOfSnapshot),
	); err != nil {
		return err
	}
	if _, err := c.GetInformer(ctx, &storagev1.CSINode{}); err != nil {
		return fmt.Errorf("informer for CSINodes: %w", err)
	}
	return nil
}

// volumeNow finds the object that a handle stands for, and reports whether the cache has it; nil when the API
// server says that this volume, in this life, is no more. That is a mirror once it has taken the volume over.
func (s *Server) volumeNow(ctx context.Context, h handle.Handle) (p v1alpha1.Slice, cached bool, err error) {
	for i, reader := range []client.Reader{s.client, s.live} {
		if p, err = s.read(ctx, reader, h); err != nil {
			return nil, false, err
		}
		if h.Kind != handle.VolumeMirror && (i == 0 || p == nil || isOrigin(p)) {
			if m, err := readMirror(ctx, reader, h); err != nil {
				return nil, false, err
			} else if m != nil {
				return m, i == 0, nil
			}
		}
		if p != nil && !isOrigin(p) {
			return p, i == 0, nil
		}
	}
	if p != nil && !v1alpha1.Deleting(p) {
		return nil, false, refusef(errNotYet, "%s %s is a replica that may be stale, and its VolumeMirror is missing; restore that object", h.Kind, h.Name)
	}
	return nil, false, nil
}

// read returns exactly the object that a handle names, or nil.
func (s *Server) read(ctx context.Context, reader client.Reader, h handle.Handle) (v1alpha1.Slice, error) {
	f := s.familyOf(h)
	p, key := f.empty(), f.key(h.Name)
	if err := reader.Get(ctx, key, p); client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("read %s %s: %w", f.kind, name(key), err)
	}
	if v1alpha1.OriginalUID(p) != types.UID(h.UID) {
		return nil, nil
	}
	return p, nil
}

// volumeOf finds the volume that an ID names, for calls that only read it.
func (s *Server) volumeOf(ctx context.Context, id string) (v1alpha1.Slice, error) {
	h, err := request.ParseVolumeID(id, s.namespace)
	if err != nil {
		return nil, err
	}
	return s.existingVolume(ctx, h)
}

// existingVolume is for calls that need the volume.
func (s *Server) existingVolume(ctx context.Context, h handle.Handle) (v1alpha1.Slice, error) {
	p, _, err := s.volumeNow(ctx, h)
	if err != nil {
		return nil, err
	}
	if p == nil || v1alpha1.OnlySnapshotsRemain(p) {
		return nil, refusef(errNotFound, "volume %s does not exist", h)
	}
	return p, nil
}

// persistentVolume returns the one with this handle, or nil. It usually has the volume's name.
func (s *Server) persistentVolume(ctx context.Context, h handle.Handle) (*corev1.PersistentVolume, error) {
	matches := func(pv corev1.PersistentVolume) bool {
		return pv.Spec.CSI != nil && slices.Contains([]string{h.String(), asShared(h).String()}, pv.Spec.CSI.VolumeHandle)
	}
	var named corev1.PersistentVolume
	if err := s.live.Get(ctx, client.ObjectKey{Name: h.Name}, &named); client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("read PersistentVolume %s: %w", h.Name, err)
	} else if matches(named) {
		return &named, nil
	}
	for next := ""; ; {
		var page corev1.PersistentVolumeList
		if err := s.live.List(ctx, &page, client.Limit(maxPage), client.Continue(next)); err != nil {
			return nil, fmt.Errorf("list PersistentVolumes: %w", err)
		}
		if i := slices.IndexFunc(page.Items, matches); i >= 0 {
			return &page.Items[i], nil
		}
		if next = page.Continue; next == "" {
			return nil, nil
		}
	}
}

// registeredNode is what a CSINode says of this driver.
type registeredNode struct {
	storagev1.CSINodeDriver
	uniqueNQNs, mirrors, migrates, quiesces, shares, relays bool
	// hasTarget is false if the kernel has no module nvmet.
	hasTarget bool
	// publicKey is empty for a node that cannot authenticate.
	publicKey v1alpha1.PublicKey
}

// knownNode reads the node's CSINode, and refuses a node on which the driver does not run.
func (s *Server) knownNode(ctx context.Context, nodeID string) (*registeredNode, error) {
	var n storagev1.CSINode
	err := s.client.Get(ctx, types.NamespacedName{Name: nodeID}, &n)
	if client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("read CSINode %s: %w", nodeID, err)
	}
	i := slices.IndexFunc(n.Spec.Drivers, func(d storagev1.CSINodeDriver) bool {
		return d.Name == v1alpha1.DriverName && d.NodeID == nodeID
	})
	if err != nil || i < 0 {
		return nil, refusef(errNotFound, "node %s: no CSINode says that driver %s runs there", nodeID, v1alpha1.DriverName)
	}
	return &registeredNode{
		CSINodeDriver: n.Spec.Drivers[i], publicKey: features.PublicKey(&n), quiesces: features.Has(&n, v1alpha1.FeatureQuiesce),
		shares: features.Has(&n, v1alpha1.FeatureSharedVolumes), relays: features.Has(&n, v1alpha1.FeatureRelay), hasTarget: !features.Has(&n, v1alpha1.FeatureNoTarget),
		uniqueNQNs: features.Has(&n, v1alpha1.FeatureUniqueNQNs), mirrors: features.Has(&n, v1alpha1.FeatureMirror), migrates: features.Has(&n, v1alpha1.FeatureMigration),
	}, nil
}

// hasSlot refuses one more volume on a node that has as many as it takes
// (NodeGetInfo, max_volumes_per_node). The scheduler keeps count too; it does
// not for a pod that names its node.
func (s *Server) hasSlot(ctx context.Context, node *registeredNode) error {
	if node.Allocatable == nil || node.Allocatable.Count == nil {
		return nil
	}
	var list v1alpha1.NVMeVolumeAttachmentList
	if err := s.client.List(ctx, &list, client.InNamespace(s.namespace), client.MatchingFields{indexNodeID: node.NodeID}, client.UnsafeDisableDeepCopy); err != nil {
		return fmt.Errorf("list attachments of node %s: %w", node.NodeID, err)
	}
	volumes := map[string]bool{}
	for _, a := range list.Items {
		volumes[cmp.Or(a.Annotations[v1alpha1.ReplicaOfAnnotation], a.Name)] = true
	}
	if most := int(*node.Allocatable.Count); len(volumes) >= most {
		return refusef(errNoCapacity, "node %s has %d volumes of at most %d (CSINode)", node.NodeID, len(volumes), most)
	}
	return nil
}

// cachedAttachments lists a volume's attachments by name.
func (s *Server) cachedAttachments(ctx context.Context, volumeUID string) ([]v1alpha1.NVMeVolumeAttachment, error) {
	var list v1alpha1.NVMeVolumeAttachmentList
	if err := s.client.List(ctx, &list, client.InNamespace(s.namespace), client.MatchingFields{indexVolumeUID: volumeUID}); err != nil {
		return nil, fmt.Errorf("list attachments of volume %s: %w", volumeUID, err)
	}
	slices.SortFunc(list.Items, func(a, b v1alpha1.NVMeVolumeAttachment) int { return strings.Compare(a.Name, b.Name) })
	return list.Items, nil
}
