package walk

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// coverage counts how often one step has followed another.
type coverage map[[2]string]int

func (c coverage) add(first, second string) {
	if first != "" {
		c[[2]string{first, second}]++
	}
}

// open returns those of the steps that have not followed the last one yet.
func (c coverage) open(last string, among []step) []step {
	return slices.DeleteFunc(slices.Clone(among), func(s step) bool { return c[[2]string{last, s.name}] > 0 })
}

// next prefers a new pair, and then a step that begins one.
func (c coverage) next(random *rand.Rand, last string, possible []step) step {
	if fresh := c.open(last, possible); len(fresh) > 0 {
		return pick(random, fresh)
	}
	if leading := slices.DeleteFunc(slices.Clone(possible), func(s step) bool { return len(c.open(s.name, steps)) == 0 }); len(leading) > 0 && random.IntN(4) > 0 {
		return pick(random, leading)
	}
	// These add the volumes and snapshots that delete and restore need.
	return pick(random, slices.DeleteFunc(possible, func(s step) bool { return s.name != "create" && s.name != "snapshot" }))
}

// String is a table with a row for each first step, and a column for each second one.
func (c coverage) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%d of %d ordered pairs of steps; the columns are in the order of the rows", len(c), len(steps)*len(steps))
	for _, first := range steps {
		fmt.Fprintf(&b, "\n%-16s", first.name)
		for _, second := range steps {
			fmt.Fprintf(&b, "%3d", c[[2]string{first.name, second.name}])
		}
	}
	return b.String()
}
