package view

import (
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/distort-io/distort/modules/manager/internal/plugin/top"
)

// Query says which part of a snapshot a browser shows. The zero value asks for the first pages.
type Query struct {
	// Search has words that must all be part of a volume's names, places or reason.
	Search string
	// Level, Reason and Node select volumes exactly.
	Level  Level
	Reason string
	Node   string
	// Sort is a key of top.Orders. Without it, the worst volumes come first.
	Sort       string
	NodeSearch string
	// Volume is the ID of the volume whose details are open.
	Volume string
	// Pages count from 1.
	ProblemPage, NodePage, VolumePage int
}

// ParseQuery reads the parameters of a request.
func ParseQuery(values url.Values) (Query, error) {
	q := Query{
		Search: values.Get("search"), Level: Level(values.Get("level")), Reason: values.Get("reason"), Node: values.Get("node"),
		Sort: values.Get("sort"), NodeSearch: values.Get("nodeSearch"), Volume: values.Get("volume"),
	}
	if q.Level != "" && !slices.Contains(levels, q.Level) {
		return Query{}, fmt.Errorf("level %q: must be one of %v", q.Level, levels)
	}
	if q.Sort != "" && top.Orders[q.Sort] == nil {
		return Query{}, fmt.Errorf("sort %q: must be one of %v", q.Sort, slices.Sorted(maps.Keys(top.Orders)))
	}
	for name, page := range map[string]*int{"problemPage": &q.ProblemPage, "nodePage": &q.NodePage, "volumePage": &q.VolumePage} {
		if !values.Has(name) {
			continue
		}
		number, err := strconv.Atoi(values.Get(name))
		if err != nil || number < 1 {
			return Query{}, fmt.Errorf("%s %q: must be a number above 0", name, values.Get(name))
		}
		*page = number
	}
	return q, nil
}

func (q Query) selectsVolume(v *Volume) bool {
	switch {
	case q.Level != "" && q.Level != v.Level:
		return false
	case q.Reason != "" && q.Reason != v.Reason:
		return false
	case q.Node != "" && !slices.ContainsFunc(v.Replicas, func(r Replica) bool { return r.Node == q.Node }):
		return false
	case q.Search == "":
		return true
	}
	texts := append([]string{v.Claim, v.Name, v.Reason, string(v.Backend)}, v.UsedOn...)
	for _, r := range v.Replicas {
		texts = append(texts, r.Node, r.Medium)
	}
	return hasAllWords(texts, q.Search)
}

func (q Query) selectsNode(n Node) bool {
	texts := []string{n.Name, n.Domain, n.Reason}
	for _, m := range n.Media {
		texts = append(texts, m.Name, m.Model)
	}
	return hasAllWords(texts, q.NodeSearch)
}

// hasAllWords ignores case.
func hasAllWords(texts []string, words string) bool {
	text := strings.ToLower(strings.Join(texts, " "))
	for word := range strings.FieldsSeq(strings.ToLower(words)) {
		if !strings.Contains(text, word) {
			return false
		}
	}
	return true
}
