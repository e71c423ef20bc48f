package scheduler

import (
	"slices"
	"strings"
	"time"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Reason says why a candidate cannot hold a volume. Those that GetCapacity needs too are in package
// eligibility.
type Reason = eligibility.Reason

// Reasons that depend on the time, or on other volumes.
const (
	NodeSilent        Reason = "storage node without heartbeat"
	ClockAhead        Reason = "storage node's clock ahead"
	OutsideTopology   Reason = "outside the requested network domains"
	NotTogether       Reason = "apart from its keep-together group"
	HasSibling        Reason = "in the failure domain of a sibling (spread is required)"
	HasReplica        Reason = "in the failure domain of another replica"
	NotTheDestination Reason = "not the destination of the migration"
	LargerSectors     Reason = "its sectors are larger than those of the volume"
)

// filters are in the order in which a refusal is explained.
var filters = [...]struct {
	scope   scope
	refuses func(*Request, *Node, *Candidate) Reason
}{
	{perClass, usable},
	{perNode, alive},
	{perNode, reachable},
	{perClass, served},
	{perClass, nodeSelected},
	{perClass, storeSelected},
	{perNode, onNodeOfSource},
	{perCandidate, withSource},
	{perNode, onNodeOfGroup},
	{perCandidate, withGroup},
	{perCandidate, atDestination},
	{perNode, apartFromReplicas},
	{perNode, apartFromSiblings},
	{perCandidate, fits},
}

func unless(ok bool, reason Reason) Reason {
	if ok {
		return ""
	}
	return reason
}

func usable(r *Request, n *Node, c *Candidate) Reason {
	if c.Refusal != "" {
		return c.Refusal
	}
	return n.Refusal(r.Kind)
}

// futureTolerance is how far a node's clock may be ahead of this one.
const futureTolerance = 30 * time.Second

func alive(r *Request, n *Node, _ *Candidate) Reason {
	if r.Kind == v1alpha1.KindVolume && n.Sampled.After(r.Now.Add(futureTolerance)) {
		return ClockAhead
	}
	return unless(r.Now.Before(n.AliveUntil), NodeSilent)
}

func reachable(r *Request, n *Node, _ *Candidate) Reason {
	return unless(n.Domains.Meet(&r.Topology), OutsideTopology)
}

func served(r *Request, n *Node, _ *Candidate) Reason {
	switch {
	case r.Kind == v1alpha1.KindNVMePartition && eligibility.Backend(n.Backends, r.Target) != "":
		return eligibility.NoBackend
	case eligibility.VolumeManager(n.VolumeManagers, r.VolumeManager) != "":
		return eligibility.NoVolumeManager
	}
	return eligibility.Transport(n.Transports, r.Transport)
}

func nodeSelected(r *Request, n *Node, _ *Candidate) Reason { return r.selection.Node(n.Labels) }

func storeSelected(r *Request, _ *Node, c *Candidate) Reason { return c.Selected(r.Class) }

// onNodeOfSource spares withSource the candidates of all other nodes, as onNodeOfGroup does for withGroup.
func onNodeOfSource(r *Request, n *Node, _ *Candidate) Reason {
	return unless(r.Source == nil || r.Source.Node == n.Name, r.notTheSource)
}

func withSource(r *Request, _ *Node, c *Candidate) Reason {
	return unless(r.Source == nil || *r.Source == c.Location, r.notTheSource)
}

func onNodeOfGroup(r *Request, n *Node, _ *Candidate) Reason {
	return unless(r.Together == nil || r.Together.Node == n.Name, NotTogether)
}

func withGroup(r *Request, _ *Node, c *Candidate) Reason {
	return unless(r.Together == nil || *r.Together == c.Location, NotTogether)
}

func atDestination(r *Request, _ *Node, c *Candidate) Reason {
	name, avoid := strings.CutPrefix(r.Destination, "!")
	return unless(name == "" || c.Is(name) != avoid, NotTheDestination)
}

func apartFromReplicas(r *Request, n *Node, _ *Candidate) Reason {
	return unless(!slices.Contains(r.replicaDomains, r.failureDomain(n)), HasReplica)
}

func apartFromSiblings(r *Request, n *Node, _ *Candidate) Reason {
	return unless(r.Spread != v1alpha1.SpreadRequired || r.inDomain[r.failureDomain(n)] == 0, HasSibling)
}

func fits(r *Request, _ *Node, c *Candidate) Reason { return c.Fits(r.Class, r.Size) }
