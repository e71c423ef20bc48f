package snapshot

import (
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/agent/internal/controller/reconcileutil"
	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/tracing"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// ready returns a copy of the object with the status of a snapshot that was taken.
func (m *member) ready() *v1alpha1.Snapshot {
	s, taken := m.object.DeepCopy(), m.taken
	st := &s.Status
	st.Size, st.CreatedAt, st.ReadyToUse = taken.SizeBytes, new(metav1.NewTime(taken.CreatedAt)), true
	st.SizeText = capacity.Text(st.Size)
	st.BackendName, st.BackendGUID, st.PoolGUID = taken.Name, taken.ID, taken.Pool
	st.Filesystem, st.Atomic = m.filesystem.DeepCopy(), s.Spec.Group != nil
	setReadyToUse(s, metav1.ConditionTrue, v1alpha1.ReasonSnapshotTaken, "snapshot "+taken.Name+" exists")
	return s
}

// notReady returns a copy of the object with the status of a failed creation or a waiting deletion.
func notReady(s *v1alpha1.Snapshot, f *reconcileutil.Failure) *v1alpha1.Snapshot {
	s = s.DeepCopy()
	s.Status.ReadyToUse = false
	phase := tracing.Begin
	if v1alpha1.Deleting(s) {
		phase = tracing.End
		reconcileutil.SetRetained(s, &s.Status.Conditions)
	}
	setReadyToUse(s, metav1.ConditionFalse, f.Reason, tracing.Note(s, phase, reconcileutil.Truncate(f.Error(), reconcileutil.MaxMessage)))
	return s
}

func setReadyToUse(s *v1alpha1.Snapshot, status metav1.ConditionStatus, reason, message string) {
	meta.SetStatusCondition(&s.Status.Conditions, metav1.Condition{
		Type: v1alpha1.ConditionReadyToUse, Status: status, Reason: reason, Message: message, ObservedGeneration: s.Generation,
	})
}
