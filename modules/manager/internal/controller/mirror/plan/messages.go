package plan

import (
	"fmt"
	"strings"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

const (
	// restartAdvice is the advice for a mirror with status.needsRestart.
	restartAdvice = "restart its pod once: the volume was staged by an earlier version or without a kernel module that it needs, and no mirror can be put under it"
	// isolatedAdvice says what a volume without a pod waits for, if none of its storage nodes can copy it.
	isolatedAdvice = "the networkDomain of one of its storage nodes to be in spec.reachableFrom of the others, or, once its claim is bound, for a pod to use it"
)

// unreadableAdvice says what a rebuild waits for when it lacks only unreadable data.
func unreadableAdvice(mirror string, unreadable *v1alpha1.UnreadableData) string {
	where := ""
	if len(unreadable.Ranges) > 0 {
		where = fmt.Sprint(", the first at offset ", unreadable.Ranges[0].Offset)
	}
	return fmt.Sprintf("your decision: no current replica can read %d bytes%s; see kubectl distort skip-unreadable %s", unreadable.Bytes, where, mirror)
}

// describeProblems names the replicas that are not current and available, and what their copy waits for.
// The text has no progress in it, so it seldom changes.
func describeProblems(v *view.Volume, isolated bool) string {
	var problems []string
	for _, r := range v.NotRemoving() {
		if problem, found := describeProblem(r); found {
			problems = append(problems, problem)
		}
	}
	if v.NeedsRestart() {
		problems = append(problems, restartAdvice)
	}
	if isolated {
		problems = append(problems, "the copy waits for "+isolatedAdvice)
	}
	return strings.Join(problems, "; ")
}

func describeProblem(r view.Replica) (problem string, found bool) {
	subject := "replica " + r.Status.Name
	if r.Status.Node != "" {
		subject += " on node " + r.Status.Node
	}
	why, unavailable := r.Unavailable()
	switch {
	case r.Status.Unreadable != nil:
		return subject + " waits for " + unreadableAdvice(r.Volume.Mirror.Name, r.Status.Unreadable), true
	case r.Status.State == v1alpha1.ReplicaSyncing:
		return subject + " is being rebuilt", true
	case r.Status.State == v1alpha1.ReplicaStale && unavailable:
		return subject + " is stale: " + why, true
	case r.Status.State == v1alpha1.ReplicaStale:
		return subject + " is stale: " + r.Status.Message, true
	case unavailable:
		return subject + " is unavailable: " + why, true
	}
	return "", false
}
