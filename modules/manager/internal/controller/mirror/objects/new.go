package objects

import (
	"cmp"
	"maps"
	"strconv"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/tracing"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

// NewReplica returns the NVMePartition or Volume for a replica that has none yet.
func NewReplica(r view.Replica, namespace string) v1alpha1.Slice {
	object := template(r)
	object.SetName(r.Status.Name)
	object.SetNamespace(namespace) // A kind of cluster scope ignores the namespace.
	object.SetAnnotations(replicaAnnotations(r))
	own(object, r.Volume.Mirror, v1alpha1.SliceFinalizer)
	return object
}

// NewAttachment returns the attachment of a replica to the holder.
func NewAttachment(r view.Replica, namespace string) *v1alpha1.NVMeVolumeAttachment {
	m := r.Volume.Mirror
	holder := m.Status.Holder
	object := r.Facts().Object
	a := &v1alpha1.NVMeVolumeAttachment{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: identity.AttachmentName(string(r.Status.UID))},
		Spec: v1alpha1.NVMeVolumeAttachmentSpec{
			VolumeRef:      object.GetReference(),
			TargetNode:     r.Status.Node,
			NodeID:         holder.NodeID,
			HostNQN:        identity.HostNQN(holder.NodeID),
			UniqueNQNs:     true,
			SameZone:       r.Facts().InHoldersZone,
			Authentication: holder.Authentication,
			HostPublicKey:  holder.HostPublicKey,
			AttachmentID:   r.Status.AttachmentID,
		},
	}
	v1alpha1.CreateFor(a, object)
	a.SetIOLimits(v1alpha1.IOLimitsOf(m))
	own(a, m, v1alpha1.AccessFinalizer)
	return a
}

// own gives a new object the annotations that all objects of a mirror have, and a finalizer.
func own(o metav1.Object, m *v1alpha1.VolumeMirror, finalizer string) {
	annotations := map[string]string{
		v1alpha1.ReplicaOfAnnotation:          m.VolumeHandle().String(),
		v1alpha1.DeletionProtectionAnnotation: "true",
	}
	maps.Copy(annotations, o.GetAnnotations())
	o.SetAnnotations(annotations)
	o.SetFinalizers([]string{finalizer})
}

// template returns an object that has only the spec of a new replica.
func template(r view.Replica) v1alpha1.Slice {
	m := r.Volume.Mirror
	if r.IsSeed() {
		return seedTemplate(m)
	}
	object := m.DeepCopy().Template()
	object.SetSize(wantedSize(m))
	if isFirst := m.Status.NetworkDomain == ""; !isFirst {
		model.Place(object, func(at *model.Placement) { *at = model.Placement{Topology: topology(r)} })
	}
	return object
}

// seedTemplate returns the spec of a seed. It has the storage of the source, and is reached as the other replicas are.
func seedTemplate(m *v1alpha1.VolumeMirror) v1alpha1.Slice {
	seed := m.Spec.Seed
	likeSource := m.DeepCopy()
	if spec := likeSource.Spec.Volume; spec != nil {
		spec.Pool = ""
		spec.VolBlockSize = 0
		spec.Encryption = seed.Encryption
	}
	likeSource.Spec.Backend = &v1alpha1.MirrorBackend{Name: seed.Backend, Thin: true}
	object := likeSource.Template()
	object.SetSize(seed.Size)
	model.Place(object, func(at *model.Placement) {
		at.Source = m.GetSource()
		at.Topology = model.StorageOf(m).Topology
	})
	return object
}

// topology returns the topology of a new replica that is not the first of its volume.
func topology(r view.Replica) *v1alpha1.TopologyRequirement {
	v := r.Volume
	requested := view.RequestedTopology(v.Mirror)
	if v.Source != nil && r.Status.Name == view.CloneTargetName(v.Mirror) {
		// The holder of the source writes to the clone target.
		requested.All = v.Source.Domains()
		return &requested
	}
	if !v.Creating() {
		return &v1alpha1.TopologyRequirement{All: v.Domains()}
	}
	choices := v.DomainChoices()
	return &v1alpha1.TopologyRequirement{Requisite: choices, Preferred: eligibility.Domains(requested.Preferred).Within(choices)}
}

// replicaAnnotations returns the annotations of a new replica, except for those that own adds.
func replicaAnnotations(r view.Replica) map[string]string {
	v := r.Volume
	annotations := map[string]string{
		v1alpha1.RequestedByAnnotation: v.Mirror.Annotations[v1alpha1.RequestedByAnnotation],
		v1alpha1.ReplacesAnnotation:    r.Status.Replaces,
	}
	if destination, requested := v.Destination(r.Status.Replaces); requested {
		annotations[v1alpha1.DestinationAnnotation] = destination
	}
	if v.Mirror.IsCarved() {
		annotations[v1alpha1.BindingAnnotation] = laterBinding(v).String()
	} else {
		annotations[tracing.TraceparentAnnotation] = tracing.Traceparent(v.Mirror)
	}
	if size := view.SectorSize(v); size > 0 && !r.Current() {
		annotations[v1alpha1.BlockSizeAnnotation] = strconv.FormatInt(size, 10)
	}
	maps.DeleteFunc(annotations, func(_, value string) bool { return value == "" })
	return annotations
}

// laterBinding returns the binding of a replica that is added after the creation of its volume. Without a binding, the
// replica's label would make a volume that no claim has had for long look like the latest volume of its former claim.
func laterBinding(v *view.Volume) *medium.Binding {
	known := medium.BindingOf(v.Mirror)
	since := v.Mirror.CreationTimestamp.Unix()
	for _, r := range v.Replicas() {
		if object := r.Facts().Object; object != nil {
			known = cmp.Or(known, medium.BindingOf(object))
			since = min(since, object.GetCreationTimestamp().Unix())
		}
	}
	if known != nil {
		return known
	}
	return &medium.Binding{Claim: v.Mirror.Annotations[v1alpha1.RequestedByAnnotation], Since: since}
}
