package recovery

import (
	"cmp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/binding"
	"github.com/distort-io/distort/modules/manager/internal/kube/pvhandle"
)

const raw, nfs = "raw", "nfs"

// volume plans the objects of a volume.
func (p *planner) volume(i *Item) {
	front := p.frontHandle(i)
	existing := p.PersistentVolume(front)
	if i.Orphan.Label == "" {
		p.assume(i, existing)
	}
	v := p.newVolume(i)
	i.object, i.fronted = v, existing != nil
	if i.Refusal == "" {
		i.Format = formatOf(v)
	}
	if i.label.Retired() {
		i.fronted, i.Note = false, "it is outdated, and only stays for its snapshots"
		return
	}
	if i.label.ParentUID != "" {
		// A mirror that exists does not need this replica, and decides by itself whether it has a PersistentVolume.
		v = p.mirror(i, v)
		if i.parent == nil {
			i.fronted = false
			return
		}
	}
	if existing != nil {
		if ref := existing.Spec.ClaimRef; ref != nil {
			i.ReservedFor = ref.Namespace + "/" + ref.Name
		}
		if i.parent == nil {
			i.Note = "it keeps PersistentVolume " + existing.Name
		}
		return
	}
	p.planPersistentVolume(i, v)
}

// planPersistentVolume plans one for a volume that has none.
func (p *planner) planPersistentVolume(i *Item, v v1alpha1.Slice) {
	front := model.HandleOf(v)
	if slices.ContainsFunc(p.PersistentVolumes, func(pv corev1.PersistentVolume) bool { return pv.Name == front.Name }) {
		i.Refusal = "another PersistentVolume has its name"
	}
	if p.fronts[front] == nil {
		p.fronts[front] = p.newPersistentVolume(v, i, p.reserve(i, front.Name))
		if b := i.label.Binding; b != nil {
			binding.Apply(b, p.fronts[front])
			if b.Partial {
				i.Note = cmp.Or(i.Note, "its label had no space for the options of its class")
			}
		}
		p.fitToClaim(p.fronts[front], v)
	}
	pv := p.fronts[front]
	p.limitDomains(pv, front, i.Node)
	i.ReservedFor = pv.Spec.ClaimRef.Namespace + "/" + pv.Spec.ClaimRef.Name
	i.front = pv
	if i.label.Security.Encrypted {
		if pv.Spec.CSI.NodeStageSecretRef = cmp.Or(p.PassphraseSecret, pv.Spec.CSI.NodeStageSecretRef); pv.Spec.CSI.NodeStageSecretRef == nil {
			i.Refusal = "it is encrypted with LUKS; name it with --passphrase-secret"
		}
	}
}

// limitDomains leaves a new PersistentVolume the network domains that reach this storage node too, and those of the
// replicas that have objects. A replica that shares no domain with the others is not counted.
func (p *planner) limitDomains(pv *corev1.PersistentVolume, volume handle.Handle, node string) {
	nodes := []string{node}
	for _, v := range p.Volumes {
		if model.HandleOf(v) == volume && !v1alpha1.Deleting(v) {
			nodes = append(nodes, v.GetTargetNode())
		}
	}
	for _, node := range slices.DeleteFunc(nodes, func(node string) bool { return node == "" }) {
		domains := p.Network.Reaching(p.Owner(node))
		if pv.Spec.NodeAffinity != nil {
			domains = domains.Within(p.Network.Promised(pv))
		}
		if len(domains) > 0 {
			pv.Spec.NodeAffinity = p.Network.Affinity(domains)
		}
	}
}

func formatOf(v v1alpha1.Slice) string {
	if v.GetTransport() == v1alpha1.TransportNFS {
		return nfs
	}
	return cmp.Or(string(v.GetFilesystem()), raw)
}

// assume fills in the label of a volume that has none: from its PersistentVolume, the options, and what
// its agent has read, in this order.
func (p *planner) assume(i *Item, pv *corev1.PersistentVolume) {
	l, zfs := &i.label, ptr.Deref(i.Orphan.ZFS, v1alpha1.ZFSOrphan{})
	l.Transport, l.AccessMode, i.Note = p.Transport, v1alpha1.ReadWriteOnce, "it has no label"
	filesystem := cmp.Or(p.Filesystem, i.Orphan.Filesystem)
	if zfs.Type == v1alpha1.VolumeFilesystem {
		l.Transport, l.AccessMode, filesystem = v1alpha1.TransportNFS, v1alpha1.ReadWriteMany, v1alpha1.NoFilesystem
		l.NFSExport = &v1alpha1.NFSExport{CIDRs: []string{"0.0.0.0/0", "::/0"}}
	}
	if pv != nil {
		l.AccessMode = v1alpha1.AccessMode(pv.Spec.AccessModes[0])
		if slices.Contains(pv.Spec.AccessModes, corev1.ReadWriteMany) {
			l.AccessMode = v1alpha1.ReadWriteMany
		}
		if h, _ := pvhandle.Attached(pv); h.Shared {
			l.AccessMode = v1alpha1.ReadWriteOnce // of its NFS server
		}
		switch named := pv.Spec.CSI.FSType; {
		case l.NFSExport != nil, ptr.Deref(pv.Spec.VolumeMode, "") == corev1.PersistentVolumeBlock:
			filesystem = v1alpha1.NoFilesystem
		case named != "", filesystem == v1alpha1.NoFilesystem:
			filesystem = strings.ToLower(named)
		}
	}
	if filesystem != v1alpha1.NoFilesystem {
		l.Filesystem = v1alpha1.FilesystemType(filesystem)
	}
	switch {
	case zfs.Encrypted && p.EncryptionSecret == "":
		i.Refusal = "it is encrypted and has no label; name it with --encryption-secret"
	case filesystem == "":
		i.Refusal = "its filesystem is not known; name it with --filesystem"
	}
	if zfs.Encrypted {
		l.EncryptionSecret = p.EncryptionSecret
	}
}

// reserve chooses the claim. A PersistentVolume without one would go to anybody.
func (p *planner) reserve(i *Item, volume string) *corev1.ObjectReference {
	key := i.label.RequestedBy
	if p.reserved[key] {
		i.Note = "another volume is reserved for its claim " + key.String()
	}
	if key.Name == "" || p.reserved[key] {
		key = types.NamespacedName{Namespace: cmp.Or(key.Namespace, p.ClaimNamespace), Name: volume}
	}
	p.reserved[key] = true
	ref := &corev1.ObjectReference{APIVersion: "v1", Kind: "PersistentVolumeClaim", Namespace: key.Namespace, Name: key.Name}
	for _, c := range p.PersistentVolumeClaims {
		switch {
		case client.ObjectKeyFromObject(&c) != key:
		case c.Spec.VolumeName == volume:
			ref.UID = c.UID // a claim that was bound before takes nothing else
		case c.Spec.VolumeName != "":
			i.Note = "its claim is bound to another volume, and gets this one when it is created again"
		}
	}
	return ref
}

// metaOf makes the object a restored one, whose data is looked for and never created.
func (p *planner) metaOf(i *Item) metav1.ObjectMeta {
	h := p.handleOf(i)
	m := metav1.ObjectMeta{Namespace: h.Namespace, Name: h.Name, Finalizers: []string{v1alpha1.SliceFinalizer}, Annotations: map[string]string{
		v1alpha1.HandleAnnotation: h.String(), v1alpha1.RecoveredAnnotation: i.Orphan.Name + "/" + i.Orphan.ID, v1alpha1.DeletionProtectionAnnotation: "true",
	}}
	if by := i.label.RequestedBy; by.Name != "" {
		m.Annotations[v1alpha1.RequestedByAnnotation] = by.String()
	}
	if b := i.label.Binding; b != nil {
		m.Annotations[v1alpha1.BindingAnnotation] = b.String()
	}
	if i.label.ParentUID != "" || i.label.Retired() {
		m.Annotations[v1alpha1.ReplicaOfAnnotation] = p.frontHandle(i).String()
	}
	return m
}

// noRequest is a fingerprint that no request has.
var noRequest = strings.Repeat("0", 64)

func (p *planner) newVolume(i *Item) v1alpha1.Slice {
	o, l := i.Orphan, i.label
	limits := cmp.Or(l.Binding, &medium.Binding{}).IOLimits
	if o.ZFS != nil {
		v := &v1alpha1.Volume{ObjectMeta: p.metaOf(i), Spec: v1alpha1.VolumeSpec{
			Type: o.ZFS.Type, Capacity: max(o.Size, capacity.Unit), Transport: l.Transport.Protocol(), AccessMode: l.AccessMode, FSType: l.Filesystem,
			VolBlockSize: o.ZFS.VolBlockSize, Thin: o.ZFS.Thin, NFSExport: l.NFSExport, Security: l.Security,
			Provenance: v1alpha1.ProvenanceDynamic, DeletionPolicy: v1alpha1.DeletionDelete, RequestFingerprint: noRequest,
			OwnerNode: i.Node, PoolGUID: o.ZFS.PoolGUID, NetworkDomain: p.Network.Reaching(p.Owner(i.Node))[0],
		}}
		if l.EncryptionSecret != "" {
			v.Spec.Encryption = &v1alpha1.Encryption{SecretName: l.EncryptionSecret}
		}
		v.Spec.IOLimits = limits
		return v
	}
	b := backend.Named(backend.Name(o.Backend))
	v := &v1alpha1.NVMePartition{ObjectMeta: p.metaOf(i), Spec: v1alpha1.NVMePartitionSpec{
		Size: o.Size, TargetBackend: b.Target, VolumeManager: b.VolumeManager, Transport: l.Transport,
		AccessMode: l.AccessMode, AccessType: v1alpha1.AccessBlock, Filesystem: l.Filesystem, Security: l.Security, RequestFingerprint: noRequest,
		NodeName: i.Node, ParentDeviceSerialNumber: i.Location, ClaimRef: i.claim, IOLimits: limits,
	}}
	if l.Binding != nil && b.Target == v1alpha1.BackendSPDK {
		v.Spec.RateLimits = l.Binding.RateLimits
	}
	if l.Filesystem != "" {
		v.Spec.AccessType = v1alpha1.AccessMount
	}
	return v
}

func volumeModeOf(v v1alpha1.Slice) corev1.PersistentVolumeMode {
	if v.GetAccessType() == v1alpha1.AccessBlock {
		return corev1.PersistentVolumeBlock
	}
	return corev1.PersistentVolumeFilesystem
}

// newPersistentVolume has no class: Kubernetes binds one that is reserved to a claim of any.
func (p *planner) newPersistentVolume(v v1alpha1.Slice, i *Item, claim *corev1.ObjectReference) *corev1.PersistentVolume {
	return &corev1.PersistentVolume{
		// With the annotation, external-provisioner deletes the volume if the policy is changed to Delete.
		ObjectMeta: metav1.ObjectMeta{Name: v.GetName(), Annotations: map[string]string{"pv.kubernetes.io/provisioned-by": v1alpha1.DriverName}},
		Spec: corev1.PersistentVolumeSpec{
			Capacity:    corev1.ResourceList{corev1.ResourceStorage: *resource.NewQuantity(max(v.GetSize(), i.Orphan.Size)-v1alpha1.SecurityOf(v).Overhead(), resource.BinarySI)},
			AccessModes: []corev1.PersistentVolumeAccessMode{corev1.PersistentVolumeAccessMode(v.GetAccessMode())},
			VolumeMode:  new(volumeModeOf(v)), ClaimRef: claim, PersistentVolumeReclaimPolicy: corev1.PersistentVolumeReclaimRetain,
			PersistentVolumeSource: corev1.PersistentVolumeSource{CSI: &corev1.CSIPersistentVolumeSource{
				Driver: v1alpha1.DriverName, VolumeHandle: model.HandleOf(v).String(), FSType: string(v.GetFilesystem()),
			}},
		},
	}
}
