package ledger

import (
	"cmp"
	"regexp"

	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/scheduler"
)

// relation is what the volumes of a group are to each other.
type relation int

const (
	spread relation = iota
	together
	replicas
)

// group is a set of volumes that are spread, that are kept together, or that are the replicas of one volume.
type group struct {
	name string
	relation
}

// membership has the names of a volume's groups; empty means none.
type membership struct {
	spread, together, mirror string
	// replaces is the name of the replica whose place it takes.
	replaces string
	// requestedBy is its claim, as "namespace/name".
	requestedBy string
}

func (m membership) groups() [3]group {
	return [3]group{{m.spread, spread}, {m.together, together}, {m.mirror, replicas}}
}

// statefulSetClaim matches "namespace/template-statefulset-ordinal".
var statefulSetClaim = regexp.MustCompile(`^([^/]+/.+-.+)-(?:0|[1-9][0-9]*)$`)

// membershipOf reads a volume's groups. One that is being deleted is in none, and neither is a seed.
func membershipOf(s v1alpha1.Slice) membership {
	if v1alpha1.Deleting(s) || model.IsSeed(s) {
		return membership{}
	}
	rules, annotations := v1alpha1.PlacementOf(s), s.GetAnnotations()
	m := membership{
		spread: rules.SpreadGroup, together: rules.TogetherGroup, requestedBy: annotations[v1alpha1.RequestedByAnnotation],
		mirror: annotations[v1alpha1.ReplicaOfAnnotation], replaces: annotations[v1alpha1.ReplacesAnnotation],
	}
	if match := statefulSetClaim.FindStringSubmatch(m.requestedBy); match != nil {
		m.spread = cmp.Or(m.spread, match[1])
	}
	return m
}

// join moves a volume into these groups, and out of its others.
func (l *Ledger) join(v *volume, m membership) {
	if v.membership == m {
		return
	}
	for _, g := range v.groups() {
		delete(l.groups[g], v.ref.UID)
		if len(l.groups[g]) == 0 {
			delete(l.groups, g)
		}
		l.change.Room = l.change.Room || g.name != "" && v.location() != nil
	}
	v.membership = m
	for _, g := range v.groups() {
		if g.name == "" {
			continue
		}
		if l.groups[g] == nil {
			l.groups[g] = map[types.UID]*volume{}
		}
		l.groups[g][v.ref.UID] = v
	}
}

// addGroups tells the request where the other members of the volume's groups are. The retained volume
// of an earlier claim with the same name is no member.
func (l *Ledger) addGroups(r *scheduler.Request, v *volume) {
	var first *volume
	for _, g := range v.groups() {
		for _, other := range l.groups[g] {
			switch at := other.location(); {
			case at == nil:
			case g.relation == replicas && other.ref.Name == v.replaces:
				r.ReplacedNode = at.Node
			case g.relation == replicas:
				r.AddReplica(l.nodeNamed(at.Node))
			case v.requestedBy != "" && v.requestedBy == other.requestedBy:
			case g.relation == together && at.Kind() == r.Kind && (first == nil || other.ref.UID < first.ref.UID):
				first, r.Together = other, at
			case g.relation == spread && r.Spread != v1alpha1.SpreadOff:
				r.AddSibling(l.nodeNamed(at.Node), *at)
			}
		}
	}
}

// nodeNamed returns a storage node, or one without facts if it is not known.
func (l *Ledger) nodeNamed(name string) *scheduler.Node {
	if n := l.nodes[name]; n != nil {
		return &n.Node
	}
	return &scheduler.Node{Name: name}
}
