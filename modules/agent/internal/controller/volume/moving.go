package volume

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/distort-io/distort/modules/agent/internal/controller/reconcileutil"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/tracing"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// suspend removes the export of a volume that is moving to another node, and says so when that is done.
// Nothing else happens to it, since this node may have only some of its snapshots' objects by now.
func (r *Reconciler) suspend(ctx context.Context, s *scope) (reconcile.Result, error) {
	if v1alpha1.OnlySnapshotsRemain(s.volume) {
		return reconcile.Result{}, nil // it has no export, and must keep that reason
	}
	err := r.checkDetached(ctx, s)
	if err == nil {
		err = r.unexport(ctx, s)
	}
	f := reconcileutil.Classify(err, v1alpha1.ConditionExported, v1alpha1.ReasonExportFailed, deleteRules...)
	if f == nil {
		from := s.volume.GetAnnotations()[v1alpha1.MovingAnnotation]
		f = &reconcileutil.Failure{
			Condition: v1alpha1.ConditionExported, Reason: v1alpha1.ReasonMoving, Retry: reconcileutil.OnEvent,
			Err: fmt.Errorf("the volume is moving away from node %s; if that was interrupted, run kubectl distort move %[1]s --apply again", from),
		}
	}
	v := s.volume.DeepCopyObject().(v1alpha1.Slice)
	all := v.GetConditions()
	setCondition(&all, v, tracing.Begin, isFalse(f))
	v.SetConditions(all)
	if err := r.writer.PatchStatus(ctx, r.Client, s.volume, v); err != nil {
		return reconcile.Result{}, err
	}
	return reconcileutil.Result(f, r.Delay)
}

// reportNewAddress tells what to do when no address is left that the volume's hosts connected to. Only a
// volume over NVMe-oF whose class waits for ever follows by itself.
func (r *Reconciler) reportNewAddress(s *scope) {
	before := s.volume.GetPortals()
	if s.exported == nil || len(before) == 0 || slices.ContainsFunc(before, func(p v1alpha1.Portal) bool { return slices.Contains(s.exported.Portals, p) }) {
		return
	}
	remedy := "if its pods do not go on within a minute, delete its VolumeAttachments, and then restart them"
	switch {
	// A move ends the attachments, and leaves the volume unexported until this node can serve it.
	// A host that is admitted by then belongs to a new pod.
	case model.StorageOf(s.volume).MovedFrom != "" && !meta.IsStatusConditionTrue(s.volume.GetConditions(), v1alpha1.ConditionExported):
		remedy = "restart the pods that used it at the old address"
	case len(s.exported.Hosts)+len(s.exported.Share.Clients) == 0:
		return
	}
	r.Recorder.Eventf(s.volume, nil, corev1.EventTypeWarning, "AddressChanged", "Export",
		"Volume is served at %s and no longer at %s; %s", s.exported.Portals[0].Address, before[0].Address, remedy)
}
