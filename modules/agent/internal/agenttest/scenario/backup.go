package scenario

import (
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/agent/internal/agenttest"
	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// LoseObjects removes all volumes, snapshots and attachments behind the agent's back, and gives the
// drive a new claim. It returns them as a backup has them: with distort-manager's annotations, and
// without UID and status.
func (w *World) LoseObjects() (backup []client.Object) {
	w.T.Helper()
	ctx := w.T.Context()
	for _, list := range []client.ObjectList{&v1alpha1.NVMeVolumeAttachmentList{}, &v1alpha1.SnapshotList{}, &v1alpha1.VolumeList{}, &v1alpha1.NVMePartitionList{}} {
		w.Must(w.API.List(ctx, list))
		w.Must(meta.EachListItem(list, func(item runtime.Object) error {
			o := item.(client.Object)
			backup = append(backup, backedUp(o))
			o.SetFinalizers(nil)
			w.Must(w.API.Update(ctx, o))
			return client.IgnoreNotFound(w.API.Delete(ctx, o))
		}))
	}
	SetStatus(w, w.Node.Device(), func(d *v1alpha1.NVMeDevice) {
		d.Status.ClaimRef.UID, d.Status.ActiveBackend = agenttest.UID("restored claim"), ""
	})
	return backup
}

func backedUp(live client.Object) client.Object {
	o := live.DeepCopyObject().(client.Object)
	if _, ok := o.(*v1alpha1.NVMeVolumeAttachment); !ok {
		v1alpha1.SetHandle(o, v1alpha1.HandleOf(o))
	}
	switch o := o.(type) {
	case *v1alpha1.NVMePartition:
		o.Status = v1alpha1.NVMePartitionStatus{}
	case *v1alpha1.Volume:
		o.Status = v1alpha1.VolumeStatus{}
	case *v1alpha1.Snapshot:
		o.SaveFilesystem()
		o.Status = v1alpha1.SnapshotStatus{}
	case *v1alpha1.NVMeVolumeAttachment:
		o.Status = v1alpha1.NVMeVolumeAttachmentStatus{}
	}
	o.SetUID("")
	o.SetResourceVersion("")
	o.SetGeneration(1)
	o.SetDeletionTimestamp(nil)
	o.SetCreationTimestamp(metav1.NewTime(now))
	return o
}

// RestoreObjects loses the objects and creates them again. It deletes the attachments, as
// distort-manager does.
func RestoreObjects(w *World) {
	for _, o := range w.LoseObjects() {
		w.Create(o)
		if _, ok := o.(*v1alpha1.NVMeVolumeAttachment); ok {
			w.Delete(o)
		}
	}
}

// RecoveredAs is the object that kubectl distort recover creates for the partition's volume if that has
// no label.
func RecoveredAs(w *World, name string, lost *v1alpha1.NVMePartition) *v1alpha1.NVMePartition {
	w.Reload(lost)
	p := w.Node.Partition(name, lost.Spec.Size)
	p.Annotations = map[string]string{v1alpha1.RecoveredAnnotation: medium.Name(lost) + "/" + DeviceID(lost)}
	v1alpha1.SetHandle(p, handle.Handle{Kind: handle.NVMePartition, Namespace: p.Namespace, Name: name, UID: identity.RecoveredUID(medium.Name(lost))})
	return p
}

// Recover loses VolumeOf in a reboot, and recovers it.
func Recover(w *World) {
	p := RecoveredAs(w, "recovered", VolumeOf(w))
	w.LoseObjects()
	w.Node.Reboot()
	w.Create(p)
}

// GrowTo asks for a larger partition.
func GrowTo(w *World, p *v1alpha1.NVMePartition, size int64) {
	w.Reload(p)
	p.Spec.Size, p.Generation = size, p.Generation+1
	w.Must(w.API.Update(w.T.Context(), p))
}

// SetMoving starts the move of a volume, or ends it.
func SetMoving(w *World, v v1alpha1.Slice, moving bool) {
	w.Reload(v)
	v.SetAnnotations(nil)
	if moving {
		v.SetAnnotations(map[string]string{v1alpha1.MovingAnnotation: NodeName})
	}
	w.Must(w.API.Update(w.T.Context(), v))
}
