package recovery

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/binding"
)

// restoredItems are the volumes that a backup tool has restored without their PersistentVolume. Velero leaves
// out each one whose reclaim policy is Delete.
func (p *planner) restoredItems() (items []*Item) {
	all := slices.Clone(p.Volumes)
	for n := range p.Mirrors {
		if !p.Mirrors[n].AwaitsOrigin() {
			all = append(all, &p.Mirrors[n])
		}
	}
	for _, v := range all {
		front := model.HandleOf(v)
		if !binding.Recoverable(v) || p.PersistentVolume(front) != nil {
			continue
		}
		// That is the volume itself, or one of its replicas.
		at := slices.IndexFunc(p.Volumes, func(s v1alpha1.Slice) bool { return s.IsCarved() && model.HandleOf(s) == front })
		if at < 0 {
			continue
		}
		stored, label := p.Volumes[at], medium.LabelOf(v)
		size := max(v.GetSize(), stored.GetActualSize()) // it may have been expanded after the backup
		label.Binding = medium.BindingOf(v)
		label.Created = 0 // an orphan of the same claim is younger than the backup
		items = append(items, &Item{
			Kind: v1alpha1.HandleOf(v).Kind, Name: v.GetName(), Node: stored.GetTargetNode(), Location: model.StorageOf(stored).ID(), Format: formatOf(v),
			Orphan: v1alpha1.Orphan{Name: medium.Name(stored), Backend: string(backend.Of(stored).Name), Size: size},
			Note:   "it was restored without its PersistentVolume", label: label, object: v, restored: true,
		})
	}
	return items
}

// fitToClaim gives a PersistentVolume a shared handle if its access modes need an NFS server. It also
// gives a new PersistentVolume the access modes and the attributes class of its claim, if that exists.
// Kubernetes would otherwise provision an empty volume for the claim.
func (p *planner) fitToClaim(pv *corev1.PersistentVolume, v v1alpha1.Slice) {
	mounted := ptr.Deref(pv.Spec.VolumeMode, "") != corev1.PersistentVolumeBlock && v.GetAccessType() == v1alpha1.AccessMount
	needsServer := func(modes []corev1.PersistentVolumeAccessMode) bool {
		return mounted && v.GetTransport() != v1alpha1.TransportNFS && slices.Contains(modes, corev1.ReadWriteMany)
	}
	for _, c := range p.PersistentVolumeClaims {
		named := c.Namespace == pv.Spec.ClaimRef.Namespace && c.Name == pv.Spec.ClaimRef.Name
		if named && (slices.Contains(c.Spec.AccessModes, pv.Spec.AccessModes[0]) || needsServer(c.Spec.AccessModes)) {
			pv.Spec.AccessModes = c.Spec.AccessModes
			if ptr.Deref(c.Spec.VolumeAttributesClassName, "") != "" {
				pv.Spec.VolumeAttributesClassName = c.Spec.VolumeAttributesClassName
			}
		}
	}
	h := model.HandleOf(v)
	h.Shared = needsServer(pv.Spec.AccessModes)
	pv.Spec.CSI.VolumeHandle = h.String()
}
