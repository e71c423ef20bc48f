package scheduler

// Reasons against a move that nothing forces. Placement takes such a candidate only for want of a better one.
const (
	PoolDegraded      Reason = "pool degraded"
	NodeUnschedulable Reason = "on a cordoned Kubernetes node"
	NearSiblings      Reason = "closer to its siblings"
	AwayFromPod       Reason = "away from the preferred node of its pod"
)

// preferences are the scores that such a move must not worsen. Those that are strict must have no cost at all.
var preferences = [...]struct {
	cost   func(*Request, *Node, *Candidate) int64
	strict bool
	reason Reason
}{
	{degraded, true, PoolDegraded},
	{unschedulable, true, NodeUnschedulable},
	{siblingsInDomain, false, NearSiblings},
	{siblingsOnNode, false, NearSiblings},
	{awayFromPod, false, AwayFromPod},
	{siblingsInStore, false, NearSiblings},
}

// Place is a candidate on its node.
type Place struct {
	*Candidate
	On *Node
}

// RefusesDestination is why a volume should not move to a place even if it is wanted there; empty if it may.
func RefusesDestination(r *Request, to Place) Reason { return RefusesMove(r, to, to) }

// RefusesMove is why a volume that may stay where it is should not move to the other place; empty if it may.
func RefusesMove(r *Request, from, to Place) Reason {
	if reason := firstRefusal(r, to.On, to.Candidate); reason != "" {
		return reason
	}
	for _, p := range preferences {
		if cost := p.cost(r, to.On, to.Candidate); cost > 0 && (p.strict || cost > p.cost(r, from.On, from.Candidate)) {
			return p.reason
		}
	}
	return ""
}
