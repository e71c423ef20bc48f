package view

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/explain"
	"github.com/distort-io/distort/modules/manager/internal/plugin/overview"
)

// Health says how something is, and what to do about it.
type Health struct {
	Level Level `json:"level"`
	// Reason is one word, mostly the reason of a condition.
	Reason  string     `json:"reason"`
	Message string     `json:"message,omitempty"`
	Since   *time.Time `json:"since,omitempty"`
	// Command is the one to run next.
	Command string `json:"command,omitempty"`
}

// reasonPending is also the health that the command volumes shows for a volume that is not exported yet.
const reasonPending = "Pending"

// transientReasons end by themselves.
var transientReasons = []string{v1alpha1.ReasonRebuilding, v1alpha1.ReasonCopying, v1alpha1.ReasonZeroing, v1alpha1.ReasonDeleting, reasonPending}

// healthOf is the worse of what the commands explain and volumes say. Either the object or the verdict may be nil.
func healthOf(entry overview.Entry, object v1alpha1.Slice, verdict *explain.Verdict) Health {
	var candidates []Health
	if verdict != nil && verdict.State != explain.OK {
		candidates = append(candidates, verdictHealth(verdict))
	}
	if object != nil {
		candidates = append(candidates, objectHealth(entry, object))
	}
	if len(candidates) == 0 {
		// The claim waits for its first pod, which is no fault.
		return Health{Level: Healthy, Reason: "Unused", Message: verdict.Message}
	}
	// While a volume is being created, its conditions are false. Only explain knows whether that takes too long.
	if verdict != nil && verdict.State == explain.Waiting && !lacksReplica(object) {
		return candidates[0]
	}
	return slices.MinFunc(candidates, func(a, b Health) int { return compareLevels(a.Level, b.Level) })
}

func lacksReplica(object v1alpha1.Slice) bool {
	return object != nil && object.IsCarved() && meta.IsStatusConditionFalse(object.GetConditions(), v1alpha1.ConditionReplicated)
}

func verdictHealth(v *explain.Verdict) Health {
	level := map[explain.State]Level{explain.Broken: Broken, explain.Waiting: InProgress, explain.Unknown: Unknown}[v.State]
	return Health{Level: level, Reason: cmp.Or(v.Reason, "Broken"), Message: v.Message, Since: v.Since, Command: v.Next}
}

// objectHealth finds what puts a volume at risk although its pods can use it.
func objectHealth(entry overview.Entry, object v1alpha1.Slice) Health {
	reason := entry.Health
	if reason == overview.Healthy && meta.IsStatusConditionFalse(object.GetConditions(), v1alpha1.ConditionVerified) {
		reason = v1alpha1.ReasonReplicasDiffer
	}
	if reason == overview.Healthy {
		return Health{Level: Healthy, Reason: reason}
	}
	if v1alpha1.OnlySnapshotsRemain(object) {
		return Health{Level: Healthy, Reason: v1alpha1.ReasonSnapshotsRemain}
	}
	h := Health{Level: Warning, Reason: reason, Command: describeCommand(object)}
	if slices.Contains(transientReasons, reason) {
		h.Level = InProgress
	}
	for _, c := range object.GetConditions() {
		if c.Status == metav1.ConditionFalse && c.Reason == reason {
			h.Message = c.Message
			h.Since = &c.LastTransitionTime.Time
		}
	}
	switch {
	case reason == v1alpha1.ReasonReplicasDiffer:
		h.Command = "kubectl distort repair " + object.GetName()
	case waitsForBadBlocks(object):
		h.Level = Warning
		h.Command = "kubectl distort skip-unreadable " + object.GetName()
	}
	return h
}

func waitsForBadBlocks(object v1alpha1.Slice) bool {
	return slices.ContainsFunc(model.Of(object).Replicas, func(r v1alpha1.Replica) bool { return r.Unreadable != nil })
}

func describeCommand(object v1alpha1.Slice) string {
	switch kind := object.GetReference().Kind; kind {
	case v1alpha1.KindNVMePartition:
		return "kubectl -n " + object.GetNamespace() + " describe nvmepartition " + object.GetName()
	case v1alpha1.KindVolume:
		// Other drivers also have a kind of this name.
		return "kubectl describe volumes." + v1alpha1.GroupVersion.Group + " " + object.GetName()
	default:
		return "kubectl describe " + strings.ToLower(string(kind)) + " " + object.GetName()
	}
}
