package view

import (
	"fmt"
	"slices"

	"github.com/distort-io/distort/modules/manager/internal/plugin/overview"
)

// Problem is an item of the list of what needs attention.
type Problem struct {
	// ID is unique among the problems.
	ID    string `json:"id"`
	Kind  string `json:"kind"`
	Title string `json:"title"`
	Health
	// Node is set for a node, a drive or a pool.
	Node string `json:"node,omitempty"`
	// Volume is the ID of a volume.
	Volume  string            `json:"volume,omitempty"`
	Rebuild *overview.Rebuild `json:"rebuild,omitempty"`
	// Others counts the further volumes with the same level and reason, which the item stands for.
	Others int `json:"others,omitempty"`
}

// maxAlike is how many volumes with the same level and reason are listed one by one. A dead node can affect thousands.
const maxAlike = 3

// volumeProblems keeps the order of the volumes.
func volumeProblems(volumes []*Volume) []Problem {
	type cause struct {
		level  Level
		reason string
	}
	alike := map[cause][]*Volume{}
	for _, v := range volumes {
		if v.Level.needsAttention() {
			key := cause{v.Level, v.Reason}
			alike[key] = append(alike[key], v)
		}
	}
	var all []Problem
	for _, v := range volumes {
		group := alike[cause{v.Level, v.Reason}]
		switch {
		case len(group) == 0:
		case len(group) <= maxAlike:
			all = append(all, v.problem())
		case group[0] == v:
			problem := v.problem()
			problem.ID = fmt.Sprintf("volumes/%s/%s", v.Level, v.Reason)
			problem.Others = len(group) - 1
			all = append(all, problem)
		}
	}
	return all
}

func (v *Volume) problem() Problem {
	return Problem{ID: kindVolume + "/" + v.ID, Kind: kindVolume, Title: v.title(), Health: v.Health, Volume: v.ID, Rebuild: v.Rebuild}
}

func sortProblems(all []Problem) []Problem {
	slices.SortStableFunc(all, func(a, b Problem) int { return compareLevels(a.Level, b.Level) })
	return all
}
