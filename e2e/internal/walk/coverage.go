package walk

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// coverage records what a walk has done, and chooses what it has not.
type coverage struct {
	// pairs counts how often one step has followed another.
	pairs     map[[2]string]int
	scenarios []scenario
	// hits counts, by the name of the scenario, the interruptions that have met an unfinished operation. misses counts the others.
	hits   map[string]int
	misses int
	// spent is the time of all steps of a name.
	spent map[string]time.Duration
}

func newCoverage(scenarios []scenario) *coverage {
	return &coverage{pairs: map[[2]string]int{}, scenarios: scenarios, hits: map[string]int{}, spent: map[string]time.Duration{}}
}

func (c *coverage) addPair(first, second string) {
	if first != "" {
		c.pairs[[2]string{first, second}]++
	}
}

func (c *coverage) hasAllPairs() bool { return len(c.pairs) == len(steps)*len(steps) }

func (c *coverage) hasAllScenarios() bool { return len(c.hits) == len(c.scenarios) }

// open returns those of the steps that have not followed the last one yet.
func (c *coverage) open(last string, among []step) []step {
	return slices.DeleteFunc(slices.Clone(among), func(s step) bool { return c.pairs[[2]string{last, s.name}] > 0 })
}

// nextStep prefers a new pair, and then a step that begins one.
func (c *coverage) nextStep(random *rand.Rand, last string, possible []step) step {
	if fresh := c.open(last, possible); last != "" && len(fresh) > 0 {
		return pick(random, fresh)
	}
	leading := slices.DeleteFunc(slices.Clone(possible), func(s step) bool { return len(c.open(s.name, steps)) == 0 })
	if len(leading) > 0 && random.IntN(4) > 0 {
		return pick(random, leading)
	}
	// These add the volumes and snapshots that delete and restore need.
	return pick(random, slices.DeleteFunc(possible, func(s step) bool { return s.name != "create" && s.name != "snapshot" }))
}

// nextScenario returns one of those with the fewest hits.
func (c *coverage) nextScenario(random *rand.Rand) scenario {
	hits := func(s scenario) int { return c.hits[s.String()] }
	fewest := hits(slices.MinFunc(c.scenarios, func(a, b scenario) int { return hits(a) - hits(b) }))
	return pick(random, slices.DeleteFunc(slices.Clone(c.scenarios), func(s scenario) bool { return hits(s) > fewest }))
}

// String has a table of the pairs, a table of the scenarios, and the time of each kind of step.
func (c *coverage) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%d of %d ordered pairs of steps; the columns are in the order of the rows", len(c.pairs), len(steps)*len(steps))
	for _, first := range steps {
		fmt.Fprintf(&b, "\n%-16s", first.name)
		for _, second := range steps {
			fmt.Fprintf(&b, "%3d", c.pairs[[2]string{first.name, second.name}])
		}
	}
	fmt.Fprintf(&b, "\n%d of %d scenarios; %d interruptions came too late and are not counted", len(c.hits), len(c.scenarios), c.misses)
	row := ""
	for _, s := range c.scenarios {
		if next := s.kind.name + "/" + string(s.moment); next != row {
			row = next
			fmt.Fprintf(&b, "\n%-18s", row)
		}
		fmt.Fprintf(&b, "  %s %d", s.interruption.name, c.hits[s.String()])
	}
	b.WriteString("\ntime spent:")
	for _, name := range slices.Sorted(maps.Keys(c.spent)) {
		fmt.Fprintf(&b, "  %s %s", name, c.spent[name].Round(time.Second))
	}
	return b.String()
}
