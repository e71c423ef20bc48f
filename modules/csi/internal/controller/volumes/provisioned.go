package volumes

import (
	"errors"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/progress"
	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
)

// terminalReasons lists, by condition, the reasons after which waiting is in vain.
var terminalReasons = map[string][]string{
	v1alpha1.ConditionClaimAuthorized: {v1alpha1.ReasonClaimMismatch},
	v1alpha1.ConditionExported:        {v1alpha1.ReasonSourceGone, v1alpha1.ReasonStorageNodeSilent},
	v1alpha1.ConditionProvisioned: {
		v1alpha1.ReasonNoSpace,
		v1alpha1.ReasonDriveRefused,
		v1alpha1.ReasonDataLoss,
		v1alpha1.ReasonBackendUnsupported,
		v1alpha1.ReasonDatasetRefused,
		v1alpha1.ReasonUnsupported,
		v1alpha1.ReasonSourceGone,
	},
}

// isProvisioned reports whether a volume is ready. If it never will be, the error satisfies isFinal.
func isProvisioned(v v1alpha1.Slice) (bool, error) {
	if meta.IsStatusConditionTrue(v.GetConditions(), v1alpha1.ConditionExported) {
		return true, nil
	}
	// A volume that has a node may still show the answer to an earlier attempt to place it.
	unplaced := falseCondition(v, v1alpha1.ConditionPlaced, v1alpha1.ReasonNoCandidate)
	if unplaced != nil && v.GetTargetNode() == "" {
		return false, refusal.Newf(refusal.ErrNoCapacity, "%s", unplaced.Message)
	}
	for _, c := range v.GetConditions() {
		if c.Status != metav1.ConditionFalse || !slices.Contains(terminalReasons[c.Type], c.Reason) {
			continue
		}
		if c.Reason == v1alpha1.ReasonNoSpace || c.Reason == v1alpha1.ReasonStorageNodeSilent {
			return false, refusal.Newf(refusal.ErrNoCapacity, "%s", progress.Condition(&c))
		}
		return false, refusal.Newf(refusal.ErrFailed, "%s", progress.Condition(&c))
	}
	if v.IsFailed() {
		return false, refusal.Newf(refusal.ErrFailed, "failed: %s", progress.Volume(v))
	}
	return false, nil
}

// CreationFailure returns why a new volume will never be ready, or nil if it is ready or may become so.
// A volume that may have been handed out is never given up.
func CreationFailure(v v1alpha1.Slice) error {
	_, err := isProvisioned(v)
	if !isFinal(err) || mayBeHandedOut(v) {
		return nil
	}
	return err
}

func mayBeHandedOut(v v1alpha1.Slice) bool {
	return v1alpha1.MayHoldData(v) && !model.Of(v).Filling()
}

// isFinal reports whether an error says that a volume cannot be created in this place.
func isFinal(err error) bool {
	return errors.Is(err, refusal.ErrNoCapacity) || errors.Is(err, refusal.ErrFailed)
}

// falseCondition returns a volume's condition if it is False for this reason, and otherwise nil.
func falseCondition(v v1alpha1.Slice, conditionType, reason string) *metav1.Condition {
	c := meta.FindStatusCondition(v.GetConditions(), conditionType)
	if c == nil || c.Status != metav1.ConditionFalse {
		return nil
	}
	if c.Reason != reason {
		return nil
	}
	return c
}
