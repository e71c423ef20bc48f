// Package admin has what the commands of kubectl distort share that change objects. Those are in the
// packages below it, and are no part of distort-manager. Each can be interrupted and run again.
package admin

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/gather"
	"github.com/distort-io/distort/modules/manager/internal/kube/network"
	"github.com/distort-io/distort/modules/manager/internal/kube/pvhandle"
)

// State is the objects that those commands decide by.
type State struct {
	Targets                []v1alpha1.RDMAStorageNode
	Devices                []v1alpha1.NVMeDevice
	Claims                 []v1alpha1.NVMeDeviceClaim
	Owners                 []v1alpha1.StorageNode
	Volumes                []v1alpha1.Slice
	Mirrors                []v1alpha1.VolumeMirror
	Snapshots              []v1alpha1.Snapshot
	Imports                []v1alpha1.VolumeImport
	Attachments            []v1alpha1.NVMeVolumeAttachment
	PersistentVolumes      []corev1.PersistentVolume
	PersistentVolumeClaims []corev1.PersistentVolumeClaim
}

// Read needs every list: what cannot be seen may be in use.
func Read(ctx context.Context, reader client.Reader) (*State, error) {
	var (
		targets     v1alpha1.RDMAStorageNodeList
		devices     v1alpha1.NVMeDeviceList
		claims      v1alpha1.NVMeDeviceClaimList
		owners      v1alpha1.StorageNodeList
		partitions  v1alpha1.NVMePartitionList
		pooled      v1alpha1.VolumeList
		mirrors     v1alpha1.VolumeMirrorList
		snapshots   v1alpha1.SnapshotList
		imports     v1alpha1.VolumeImportList
		attachments v1alpha1.NVMeVolumeAttachmentList
		persistent  corev1.PersistentVolumeList
		requests    corev1.PersistentVolumeClaimList
	)
	for _, list := range []client.ObjectList{&targets, &devices, &claims, &owners, &partitions, &pooled, &mirrors, &snapshots, &imports, &attachments, &persistent, &requests} {
		if err := reader.List(ctx, list); err != nil {
			return nil, fmt.Errorf("read the cluster: %w", err)
		}
	}
	return &State{
		Devices: devices.Items, Claims: claims.Items, Owners: owners.Items, Snapshots: snapshots.Items, Imports: imports.Items, Attachments: attachments.Items,
		Volumes: (&gather.Inventory{Partitions: partitions.Items, Pooled: pooled.Items}).Slices(),
		Targets: targets.Items, Mirrors: mirrors.Items, PersistentVolumes: persistent.Items, PersistentVolumeClaims: requests.Items,
	}, nil
}

// Owner is the StorageNode of a node, or nil.
func (s *State) Owner(node string) *v1alpha1.StorageNode {
	if i := slices.IndexFunc(s.Owners, func(o v1alpha1.StorageNode) bool { return o.Name == node }); i >= 0 {
		return &s.Owners[i]
	}
	return nil
}

// Needed returns the network domains that must reach any other place of a replica: those of its
// PersistentVolume, or else those that reach it now.
func (s *State) Needed(replica v1alpha1.Slice, settings network.Settings) eligibility.Domains {
	owner := s.Owner(replica.GetTargetNode())
	if promised := settings.Promised(s.PersistentVolume(model.HandleOf(replica))); len(promised) > 0 && owner != nil {
		return promised
	}
	if domain := model.StorageOf(replica).Domain; owner == nil && domain != "" {
		return eligibility.Domains{domain}
	}
	return settings.Reaching(owner)
}

// PersistentVolume is the one with this handle, or nil.
func (s *State) PersistentVolume(h handle.Handle) *corev1.PersistentVolume {
	for i := range s.PersistentVolumes {
		if has, ours := pvhandle.Of(&s.PersistentVolumes[i]); ours && has == h {
			return &s.PersistentVolumes[i]
		}
	}
	return nil
}

// Name identifies an object in messages.
func Name(o client.Object) string {
	kind := cmp.Or(o.GetObjectKind().GroupVersionKind().Kind, reflect.TypeOf(o).Elem().Name())
	return kind + " " + o.GetName()
}
