package mirror

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"strconv"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/tracing"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/write"
)

// effect is one change of an object.
type effect func(context.Context, client.Client) error

// effects lists what makes the objects follow the status.
func (p *plan) effects(namespace string) (all []effect) {
	if p.superfluous() && !v1alpha1.Deleting(p) {
		return []effect{destroy(p.VolumeMirror)}
	}
	for i := range p.Status.Replicas {
		r := &p.Status.Replicas[i]
		if p.atSource(r.Name) != nil {
			continue
		}
		f := p.facts[r.Name]
		switch a := f.attachment; {
		case a != nil && a.Spec.AttachmentID != r.AttachmentID && !v1alpha1.Deleting(a):
			all = append(all, destroy(a))
		case a == nil && r.AttachmentID != "" && f.volume != nil && !v1alpha1.Deleting(f.volume):
			all = append(all, create(p.newAttachment(r, namespace)))
		}
		switch {
		case p.isGuest(r.Name):
		case f.volume == nil && r.UID == "" && r.State != v1alpha1.ReplicaRemoving:
			all = append(all, create(p.newReplica(r, namespace)))
		case f.volume == nil, v1alpha1.Deleting(f.volume):
		case r.State == v1alpha1.ReplicaRemoving:
			all = append(all, destroy(f.volume))
		case !p.isSeed(r.Name):
			all = append(all, p.follow(f.volume)...)
		}
	}
	if v1alpha1.Deleting(p) && len(p.Status.Replicas) == 0 && controllerutil.ContainsFinalizer(p.VolumeMirror, v1alpha1.SliceFinalizer) {
		all = append(all, func(ctx context.Context, c client.Client) error {
			released := p.DeepCopy()
			controllerutil.RemoveFinalizer(released, v1alpha1.SliceFinalizer)
			return write.Patch(ctx, c, released, p.VolumeMirror)
		})
	}
	return all
}

func create(o client.Object) effect {
	return func(ctx context.Context, c client.Client) error {
		if err := write.Create(ctx, c, o); client.IgnoreAlreadyExists(err) != nil {
			return fmt.Errorf("create %s: %w", o.GetName(), err)
		}
		return nil
	}
}

// destroy deletes an object with its data.
func destroy(o client.Object) effect {
	return func(ctx context.Context, c client.Client) error { return write.Destroy(ctx, c, o) }
}

// own gives a new object what all objects of the mirror have.
func (p *plan) own(o client.Object, finalizer string) {
	annotations := map[string]string{v1alpha1.ReplicaOfAnnotation: p.VolumeHandle().String(), v1alpha1.DeletionProtectionAnnotation: "true"}
	maps.Copy(annotations, o.GetAnnotations())
	o.SetAnnotations(annotations)
	o.SetFinalizers([]string{finalizer})
}

func (p *plan) newReplica(r *v1alpha1.Replica, namespace string) v1alpha1.Slice {
	v := p.DeepCopy().Template()
	v.SetSize(max(p.GetSize(), p.Status.Size))
	if p.isSeed(r.Name) {
		v = p.seedTemplate()
	} else if first := p.Status.NetworkDomain == ""; !first {
		model.Place(v, func(at *model.Placement) { *at = model.Placement{Topology: p.topology(r)} })
	}
	v.SetName(r.Name)
	v.SetNamespace(namespace) // a kind of cluster scope ignores it
	annotations := map[string]string{
		v1alpha1.RequestedByAnnotation: p.Annotations[v1alpha1.RequestedByAnnotation],
		v1alpha1.ReplacesAnnotation:    r.Replaces, v1alpha1.DestinationAnnotation: p.destination(r.Replaces),
	}
	if !p.IsCarved() {
		annotations[tracing.TraceparentAnnotation] = tracing.Traceparent(p.VolumeMirror)
	} else {
		annotations[v1alpha1.BindingAnnotation] = p.binding().String()
	}
	if r.State != v1alpha1.ReplicaCurrent {
		annotations[v1alpha1.BlockSizeAnnotation] = cmp.Or(p.source, p).blockSize()
	}
	maps.DeleteFunc(annotations, func(_, value string) bool { return value == "" })
	v.SetAnnotations(annotations)
	p.own(v, v1alpha1.SliceFinalizer)
	return v
}

// blockSize is the largest of the current replicas, or empty. A filesystem or a pod may rely on writes of that size.
func (p *plan) blockSize() string {
	var size int64
	for _, r := range p.Status.In(v1alpha1.ReplicaCurrent) {
		size = max(size, model.StorageOf(p.facts[r.Name].volume).SectorSize)
	}
	if size == 0 {
		return ""
	}
	return strconv.FormatInt(size, 10)
}

func (p *plan) newAttachment(r *v1alpha1.Replica, namespace string) *v1alpha1.NVMeVolumeAttachment {
	h, v := p.Status.Holder, p.facts[r.Name].volume
	a := &v1alpha1.NVMeVolumeAttachment{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: identity.AttachmentName(string(r.UID))},
		Spec: v1alpha1.NVMeVolumeAttachmentSpec{
			VolumeRef: v.GetReference(), TargetNode: r.Node, NodeID: h.NodeID, HostNQN: identity.HostNQN(h.NodeID), UniqueNQNs: true,
			Authentication: h.Authentication, HostPublicKey: h.HostPublicKey, AttachmentID: r.AttachmentID,
		},
	}
	v1alpha1.CreateFor(a, v)
	a.SetIOLimits(v1alpha1.IOLimitsOf(p.VolumeMirror))
	p.own(a, v1alpha1.AccessFinalizer)
	return a
}

// follow gives a replica the mirror's annotations, size, attributes and format record.
func (p *plan) follow(base v1alpha1.Slice) (all []effect) {
	v := base.DeepCopyObject().(v1alpha1.Slice)
	// An expansion that was withdrawn goes back no further than the replica has got.
	if size := max(p.GetSize(), p.Status.Size); v.GetSize() < size || v.IsCarved() && v.GetSize() > max(size, v.GetActualSize()) {
		v.SetSize(max(size, v.GetActualSize()))
	}
	if backend.Of(v) == backend.Of(p.VolumeMirror) {
		v.SetAttributes(p.GetAttributes())
	}
	if !isOwned(v) && v1alpha1.HasHandle(p.VolumeMirror) {
		v.SetAnnotations(labels.Merge(v.GetAnnotations(), labels.Set{v1alpha1.ReplicaOfAnnotation: p.VolumeHandle().String()}))
	}
	p.annotate(v)
	if !maps.Equal(v.GetAnnotations(), base.GetAnnotations()) || v.GetSize() != base.GetSize() || v.GetAttributes() != base.GetAttributes() {
		return []effect{func(ctx context.Context, c client.Client) error { return write.Patch(ctx, c, v, base) }}
	}
	if p.lacksFormat(v) {
		v.SetFilesystemStatus(p.Status.Filesystem.DeepCopy())
		return []effect{func(ctx context.Context, c client.Client) error { return write.Status(ctx, c, v, base) }}
	}
	return nil
}
