package scenario

import (
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/agent/internal/agenttest"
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
