// Package scheduler chooses the drive or pool of a new volume. It reads only its arguments, and the
// same arguments always give the same decision.
//
// Every drive and every pool is a Candidate. The filters (filters.go) refuse the candidates that
// cannot hold the volume, and the scores (scores.go) rank the others. A new rule is one function in
// one of those two tables. Package ledger keeps the candidates current and reserves what was chosen.
package scheduler

import (
	"cmp"
	"slices"
)

// scope is what a rule reads. It decides how often the rule runs.
type scope int

const (
	// perClass rules read the request's Class, the node and the candidate. Their results are kept
	// until the node is updated, so they must not read Node.AliveUntil.
	perClass scope = iota
	// perNode rules read the request and the node. Their candidate is nil.
	perNode
	// perCandidate rules read everything. They run only for candidates that can still win.
	perCandidate
	scopes
)

// maxScores is at least the number of scores. The compiler checks that.
const maxScores = 12

var _ [maxScores - len(scores)]struct{}

// ranked is a candidate with its costs, one for each score.
type ranked struct {
	*Candidate
	costs [maxScores]int64
}

// compare orders candidates with the best first. Names break ties.
func (a *ranked) compare(b *ranked) int {
	if order := slices.Compare(a.costs[:], b.costs[:]); order != 0 {
		return order
	}
	return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Node, b.Node))
}

// shortlist has the candidates of a node that pass the perClass filters, in the order of their
// perClass costs.
type shortlist struct {
	class      ClassSpec
	candidates []ranked
}

// Decide returns the best candidate that can hold the volume. If it returns nil, Explain says why.
// It updates the nodes' shortlists, so calls with the same nodes must not overlap.
func Decide(r *Request, nodes []*Node) *Candidate {
	var best ranked
	for _, n := range nodes {
		list := n.shortlist(r.Class)
		if len(list) == 0 || refusal(perNode, r, n, nil) != "" {
			continue
		}
		var ofNode ranked
		ofNode.score(perNode, r, n)
		for _, c := range list {
			for _, i := range scoresOf[perNode] {
				c.costs[i] = ofNode.costs[i]
			}
			// Its perCandidate costs are still 0, the least that they can be.
			if best.Candidate != nil && c.compare(&best) >= 0 {
				break
			}
			if refusal(perCandidate, r, n, c.Candidate) != "" {
				continue
			}
			c.score(perCandidate, r, n)
			if best.Candidate == nil || c.compare(&best) < 0 {
				best = c
			}
		}
	}
	return best.Candidate
}

func (n *Node) shortlist(class *Class) []ranked {
	for i := range n.shortlists {
		if n.shortlists[i].class == class.ClassSpec {
			return n.shortlists[i].candidates
		}
	}
	r := &Request{Class: class}
	var list []ranked
	for _, c := range n.candidates {
		if c.Kind() == class.Kind && refusal(perClass, r, n, c) == "" {
			list = append(list, ranked{Candidate: c})
			list[len(list)-1].score(perClass, r, n)
		}
	}
	slices.SortFunc(list, func(a, b ranked) int { return a.compare(&b) })
	n.shortlists = append(n.shortlists, shortlist{class.ClassSpec, list})
	return list
}

// refusal is the reason of the first filter of this scope that refuses.
func refusal(s scope, r *Request, n *Node, c *Candidate) Reason {
	for _, i := range filtersOf[s] {
		if reason := filters[i].refuses(r, n, c); reason != "" {
			return reason
		}
	}
	return ""
}

// score sets the costs of this scope.
func (a *ranked) score(s scope, r *Request, n *Node) {
	for _, i := range scoresOf[s] {
		a.costs[i] = scores[i].cost(r, n, a.Candidate)
	}
}

// filtersOf and scoresOf have the positions of each scope's rules in their table.
var filtersOf, scoresOf = func() (f, s [scopes][]int) {
	for i, rule := range filters {
		f[rule.scope] = append(f[rule.scope], i)
	}
	for i, rule := range scores {
		s[rule.scope] = append(s[rule.scope], i)
	}
	return f, s
}()

// Rejection says why one candidate cannot hold a volume.
type Rejection struct {
	*Candidate
	Reason Reason
}

// Explain lists the candidates that cannot hold the volume, each with the first filter that refuses it.
func Explain(r *Request, nodes []*Node) (rejected []Rejection) {
	for _, n := range nodes {
		for _, c := range n.candidates {
			if c.Kind() != r.Kind {
				continue
			}
			if reason := firstRefusal(r, n, c); reason != "" {
				rejected = append(rejected, Rejection{c, reason})
			}
		}
	}
	return rejected
}

// firstRefusal is the reason of the first filter that refuses, of any scope.
func firstRefusal(r *Request, n *Node, c *Candidate) Reason {
	for _, filter := range filters {
		if reason := filter.refuses(r, n, c); reason != "" {
			return reason
		}
	}
	return ""
}
