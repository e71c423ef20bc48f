package ledger

import (
	"cmp"
	"regexp"

	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/scheduler"
)

// group is a set of volumes that are spread, or that are kept together.
type group struct {
	name     string
	together bool
}

// membership has the names of a volume's groups; empty means none.
type membership struct {
	spread, together string
	// requestedBy is its claim, as "namespace/name".
	requestedBy string
}

func (m membership) groups() [2]group { return [2]group{{m.spread, false}, {m.together, true}} }

// statefulSetClaim matches "namespace/template-statefulset-ordinal".
var statefulSetClaim = regexp.MustCompile(`^([^/]+/.+-.+)-(?:0|[1-9][0-9]*)$`)

// membershipOf reads a volume's groups. One that is being deleted is in none.
func membershipOf(s v1alpha1.Slice) membership {
	if v1alpha1.Deleting(s) {
		return membership{}
	}
	rules := v1alpha1.PlacementOf(s)
	m := membership{spread: rules.SpreadGroup, together: rules.TogetherGroup, requestedBy: s.GetAnnotations()[v1alpha1.RequestedByAnnotation]}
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
		if delete(l.groups[g], v.ref.UID); len(l.groups[g]) == 0 {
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
			case at == nil, v.requestedBy != "" && v.requestedBy == other.requestedBy:
			case g.together && at.Kind() == r.Kind && (first == nil || other.ref.UID < first.ref.UID):
				first, r.Together = other, at
			case !g.together && r.Spread != v1alpha1.SpreadOff:
				n := cmp.Or(l.nodes[at.Node], &node{Node: scheduler.Node{Name: at.Node}})
				r.AddSibling(&n.Node, *at)
			}
		}
	}
}
