package volume

import (
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/agent/internal/controller/reconcileutil"
	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/tracing"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// withStatus returns a copy of the volume with the status that follows from the scope. It equals the
// volume if nothing has changed.
func withStatus(s *scope) v1alpha1.Slice {
	v := s.volume.DeepCopyObject().(v1alpha1.Slice)
	s.kind.record(s, v)
	if s.device.ID != "" && v.GetFilesystemStatus() == nil {
		v.SetFilesystemStatus(s.filesystem)
	}
	all := v.GetConditions()
	for _, c := range conditionsOf(s) {
		phase := tracing.Begin
		if c.Type == v1alpha1.ConditionResized {
			phase = tracing.Resize(v.GetSize())
		}
		setCondition(&all, v, phase, c)
	}
	reconcileutil.SetRetained(v, &all)
	v.SetConditions(all)
	return v
}

func setCondition(all *[]metav1.Condition, v v1alpha1.Slice, phase tracing.Phase, c metav1.Condition) {
	c.Message, c.ObservedGeneration = reconcileutil.Truncate(c.Message, reconcileutil.MaxMessage), v.GetGeneration()
	if c.Status == metav1.ConditionFalse {
		c.Message = tracing.Note(v, phase, c.Message)
	}
	meta.SetStatusCondition(all, c)
}

func isTrue(kind, reason, message string) metav1.Condition {
	return metav1.Condition{Type: kind, Status: metav1.ConditionTrue, Reason: reason, Message: message}
}

func isFalse(f *reconcileutil.Failure) metav1.Condition {
	return metav1.Condition{Type: f.Condition, Status: metav1.ConditionFalse, Reason: f.Reason, Message: f.Error()}
}

func (a *attempt) condition(success metav1.Condition) metav1.Condition {
	if a.failure != nil {
		return isFalse(a.failure)
	}
	return success
}

// conditionsOf returns the conditions that the reconcile has observed. The others keep their last
// value, except Exported, which is true only after a verification.
func conditionsOf(s *scope) []metav1.Condition {
	v, f := s.volume, s.failure
	all := []metav1.Condition{isTrue(v1alpha1.ConditionPlaced, v1alpha1.ReasonPlaced, "on node "+v.GetTargetNode()+", "+s.place())}
	if s.claim != nil && (f == nil || f.Condition != v1alpha1.ConditionClaimAuthorized) {
		all = append(all, isTrue(v1alpha1.ConditionClaimAuthorized, v1alpha1.ReasonClaimMatches, "claim "+s.claim.Namespace+"/"+s.claim.Name+" owns the drive"))
	}
	if s.device.Path != "" {
		all = append(all, isTrue(v1alpha1.ConditionProvisioned, v1alpha1.ReasonCarved, fmt.Sprintf("%s %s (%s) exists", backend.Of(v).Noun, s.device.Name, s.device.ID)))
	}
	if a := s.expansion; a != nil {
		all = append(all, a.condition(isTrue(v1alpha1.ConditionResized, v1alpha1.ReasonResized, fmt.Sprintf("the volume has %d bytes, and the target serves them", s.device.SizeBytes))))
	}
	if a := s.modification; a != nil {
		all = append(all, a.condition(isTrue(v1alpha1.ConditionModified, v1alpha1.ReasonModified, "the volume has "+describeAttributes(v))))
	}
	if f == nil {
		return append(all, isTrue(v1alpha1.ConditionExported, v1alpha1.ReasonExported, "export matches the desired state"))
	}
	all = append(all, isFalse(f))
	if f.Condition != v1alpha1.ConditionExported && meta.FindStatusCondition(v.GetConditions(), v1alpha1.ConditionExported) != nil {
		all = append(all, isFalse(reconcileutil.Classify(fmt.Errorf("not verified: %w", f), v1alpha1.ConditionExported, v1alpha1.ReasonExportFailed)))
	}
	return all
}

// progress is how far a reconcile got; each kind has its own names for these states.
type progress int

const (
	pending progress = iota
	created
	exported
	failed
)

func (s *scope) progress() progress {
	switch {
	case s.failure == nil:
		return exported
	case s.failure.Retry == reconcileutil.Terminal:
		return failed
	case s.device.ID != "" || s.volume.IsCarved():
		return created
	}
	return pending
}

// withDeletionStatus is withStatus for a volume whose deletion waits.
func withDeletionStatus(s *scope) v1alpha1.Slice {
	v, f := s.volume.DeepCopyObject().(v1alpha1.Slice), s.failure
	s.kind.record(s, v)
	all := v.GetConditions()
	reconcileutil.SetRetained(v, &all)
	if f.Retry == reconcileutil.Resume {
		setCondition(&all, v, tracing.End, isFalse(reconcileutil.Classify(f.Err, v1alpha1.ConditionProvisioned, v1alpha1.ReasonZeroing)))
	} else if c := meta.FindStatusCondition(all, v1alpha1.ConditionProvisioned); c != nil && c.Reason == v1alpha1.ReasonZeroing {
		meta.RemoveStatusCondition(&all, v1alpha1.ConditionProvisioned)
	}
	setCondition(&all, v, tracing.End, isFalse(f))
	v.SetConditions(all)
	return v
}
