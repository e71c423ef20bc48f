package scheduler

import (
	"math"
	"slices"
)

// scores rank the candidates. The first one whose costs differ decides, and the lower cost wins.
// No cost is negative.
var scores = [...]struct {
	scope scope
	cost  func(*Request, *Node, *Candidate) int64
}{
	{perClass, degraded},
	{perNode, unschedulable},
	{perNode, networkDomain},
	{perNode, onReplacedNode},
	{perNode, siblingsInDomain},
	{perNode, siblingsOnNode},
	{perNode, awayFromPod},
	{perCandidate, siblingsInStore},
	{perClass, opensDrive},
	{perClass, leastFree},
	// After the free capacity, so that the drives of a node fill evenly.
	{perClass, farFromPortal},
}

func costIf(bad bool) int64 {
	if bad {
		return 1
	}
	return 0
}

func degraded(_ *Request, _ *Node, c *Candidate) int64 { return costIf(c.Degraded) }

func unschedulable(_ *Request, n *Node, _ *Candidate) int64 { return costIf(n.Unschedulable) }

func networkDomain(r *Request, n *Node, _ *Candidate) int64 {
	for i, domain := range r.Topology.Preferred {
		if slices.Contains(n.Domains, domain) {
			return int64(i)
		}
	}
	return int64(len(r.Topology.Preferred))
}

func onReplacedNode(r *Request, n *Node, _ *Candidate) int64 { return costIf(r.ReplacedNode == n.Name) }

func siblingsInDomain(r *Request, n *Node, _ *Candidate) int64 { return r.inDomain[r.failureDomain(n)] }

func siblingsOnNode(r *Request, n *Node, _ *Candidate) int64 { return r.onNode[n.Name] }

func awayFromPod(r *Request, n *Node, _ *Candidate) int64 { return costIf(r.PreferredNode != n.Name) }

func siblingsInStore(r *Request, _ *Node, c *Candidate) int64 { return r.at[c.Location] }

// opensDrive keeps blank drives for other layouts. A few small volumes share a drive, more are spread
// for their I/O, and a node's last blank drive is opened only when no other drive will do.
func opensDrive(_ *Request, n *Node, c *Candidate) int64 {
	const withLayout, blank, busy, lastBlank = 0, 1, 2, 3
	switch {
	case c.Blank && slices.ContainsFunc(n.candidates, func(o *Candidate) bool { return o != c && o.Blank && o.Refusal == "" }):
		return blank
	case c.Blank:
		return lastBlank
	case c.Busy:
		return busy
	}
	return withLayout
}

func leastFree(r *Request, _ *Node, c *Candidate) int64 { return math.MaxInt64 - c.Free(r.Class) }

func farFromPortal(r *Request, _ *Node, c *Candidate) int64 {
	return costIf(!slices.Contains(c.Near, r.Transport))
}
