package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

// setExportedAndReplicated says whether the volume can be used, and whether it has all its replicas. A volume gets
// the condition Replicated only after its creation.
func (p conditionPhases) setExportedAndReplicated(problems string) {
	v := p.volume
	seed, filling := v.Filling()
	copyingSeed := filling && v.Mirror.IsCarved()
	isSilent := func(r view.Replica) bool { return r.Facts().Silent }
	switch {
	case v.Deleting():
		p.setNotExported(v1alpha1.ReasonDeleting, "the volume is being deleted")
		p.unset(v1alpha1.ConditionReplicated)
	case v.Lost():
		// This case comes before that of the seed: after a restore of etcd, a lost seed may have been copied and removed.
		message := fmt.Sprintf("no replica is known to have all writes; choose one with: kubectl distort use-replica %s", v.Mirror.Name)
		p.setNotExported(v1alpha1.ReasonNoCurrentReplica, message)
		p.set(v1alpha1.ConditionReplicated, metav1.ConditionFalse, v1alpha1.ReasonNoCurrentReplica, message)
	case copyingSeed:
		p.setSeedProgress(seed, problems)
	case v.Creating() && slices.ContainsFunc(v.NotRemoving(), isSilent):
		// distort-csi starts again, without the silent node.
		p.setNotExported(v1alpha1.ReasonStorageNodeSilent, problems)
	case v.AwaitsCopy():
		p.setCloneProgress(problems)
	case !v.Mirror.IsCarved():
		p.setNotExported(v1alpha1.ReasonDegraded, "the replicas are being created")
	case len(v.Sources()) == 0:
		p.setNotExported(v1alpha1.ReasonDegraded, "no current replica is available: "+problems)
		p.setReplicated(problems)
	default:
		p.set(v1alpha1.ConditionExported, metav1.ConditionTrue, v1alpha1.ReasonExported, "a current replica is exported")
		p.setReplicated(problems)
	}
}

func (p conditionPhases) setNotExported(reason, message string) {
	p.set(v1alpha1.ConditionExported, metav1.ConditionFalse, reason, message)
}

func (p conditionPhases) setReplicated(problems string) {
	v := p.volume
	wanted := int(v.Mirror.Spec.Replicas)
	current := len(v.In(v1alpha1.ReplicaCurrent))
	message := fmt.Sprintf("%d of %d replicas are current", min(current, wanted), wanted)
	if len(v.Sources()) >= wanted {
		p.set(v1alpha1.ConditionReplicated, metav1.ConditionTrue, v1alpha1.ReasonReplicated, message)
		return
	}
	reason := v1alpha1.ReasonDegraded
	switch {
	case current < int(v.Mirror.Spec.MinCurrentReplicas):
		reason = v1alpha1.ReasonTooFewReplicas
		message += fmt.Sprintf(", and writes wait for %d", v.Mirror.Spec.MinCurrentReplicas)
	case len(view.RebuildingNodes(v.Mirror)) > 0:
		reason = v1alpha1.ReasonRebuilding
	}
	p.set(v1alpha1.ConditionReplicated, metav1.ConditionFalse, reason, strings.TrimSuffix(message+"; "+problems, "; "))
}

// setSeedProgress says what a volume that is copied from its seed waits for. If the seed stays away, distort-csi
// starts again with another copy of the source.
func (p conditionPhases) setSeedProgress(seed view.Replica, problems string) {
	expired, recheck := seed.Expired()
	p.requeue.at(recheck)
	if expired {
		why, _ := seed.Unavailable()
		p.setNotExported(v1alpha1.ReasonSourceGone, "the source on node "+seed.Status.Node+" was lost during the copy: "+why)
		return
	}
	p.setNotExported(v1alpha1.ReasonCopying, "the data is copied from node "+seed.Status.Node+"; "+problems)
}

// setCloneProgress says what a clone that is copied by the mirror of its source waits for, and repeats the progress of
// that copy in status.rebuild. After the reason SourceGone, distort-csi starts again.
func (p conditionPhases) setCloneProgress(problems string) {
	clone := p.volume
	if why, failed := copyFailed(clone); failed {
		p.setNotExported(v1alpha1.ReasonSourceGone, why)
		return
	}
	source := clone.Source.Mirror
	switch {
	case copyRunning(clone):
		clone.Mirror.Status.Rebuild = source.Status.Rebuild
		p.setNotExported(v1alpha1.ReasonCopying, source.Status.Rebuild+" of the data is copied")
	case clone.Source.Formatting():
		p.setNotExported(v1alpha1.ReasonCopying, "it waits for node "+source.Status.Holder.NodeID+" to format the source")
	default:
		detail := cmp.Or(describeProblems(clone.Source, false), problems)
		p.setNotExported(v1alpha1.ReasonCopying, "it waits for the copy from VolumeMirror "+source.Name+"; "+detail)
	}
}

// copyFailed reports whether the copy that a clone waits for can never finish, and why.
func copyFailed(clone *view.Volume) (why string, failed bool) {
	if earlier, failed := view.CloneFailure(clone.Mirror); failed {
		return earlier, true
	}
	source := clone.Source
	if source == nil || source.Deleting() {
		return "the source was deleted during the copy", true
	}
	name := view.CloneTargetName(clone.Mirror)
	if _, listed := clone.Replica(name); !listed && len(clone.Replicas()) > 0 {
		return "replica " + name + " was deleted during the copy", true
	}
	if source.Mirror.Status.Size > clone.Mirror.GetSize() {
		return "the source was expanded during the copy", true
	}
	target, listed := source.Replica(name)
	if !listed {
		return "", false
	}
	if expired, _ := target.Expired(); expired {
		return "the source cannot be copied: " + describeProblems(source, false), true
	}
	return "", false
}

// copyRunning reports whether the holder of a clone's source is writing to the clone target.
func copyRunning(clone *view.Volume) bool {
	target, listed := clone.AtSource(view.CloneTargetName(clone.Mirror))
	if !listed {
		return false
	}
	return target.Status.State == v1alpha1.ReplicaSyncing && target.Status.Unreadable == nil
}
