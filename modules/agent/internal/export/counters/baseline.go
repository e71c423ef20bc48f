package counters

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/distort-io/distort/modules/agent/internal/host/devmapper"
)

var errCleared = errors.New("the write counters lack some writes; a tool such as dmstats may have cleared them")

// baselineSeparator comes between a label and its baseline. Version 0.2.0 reads both as one label that it does not know.
const baselineSeparator = "="

// baselined is a region that can show whether it was cleared.
//
// Anybody can clear a region, but not the mapping's total of written sectors. The baseline is that total at a moment
// after the region's creation. The region must have counted at least as much as the total has grown since. If it is
// cleared, it lacks all that was written between that moment and the clearing.
type baselined struct {
	devmapper.Region
	// label is the region's Label without the baseline.
	label    string
	baseline uint64
}

// parseRegion reports false for a region without a baseline. Version 0.2.0 has created it, or an agent that was killed.
func parseRegion(r devmapper.Region) (baselined, bool) {
	label, text, _ := strings.Cut(r.Label, baselineSeparator)
	baseline, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		return baselined{}, false
	}
	return baselined{Region: r, label: label, baseline: baseline}, true
}

// recordBaseline adds the baseline to the label of a new region. Earlier writes need no proof, because the holder
// takes its checkpoint only after the agent has answered.
func (c *Counters) recordBaseline(name, label string) error {
	total, err := c.Mapper.TotalWritten(name)
	if err != nil {
		return err
	}
	regions, err := c.Mapper.Regions(name)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(regions, func(r devmapper.Region) bool { return r.Label == label })
	if i < 0 {
		return fmt.Errorf("the new counters of %s were deleted", name)
	}
	return c.Mapper.Relabel(name, regions[i], label+baselineSeparator+strconv.FormatUint(total, 10))
}

// writtenAreas reports for each area whether it was written. It fails if the region has been cleared.
//
// The total is read before the region, so writes that end in between are never taken for a loss. They can hide a loss
// of their own size, though. So the check is repeated until no write has come in between, or a few times.
func (c *Counters) writtenAreas(name string, region baselined) ([]bool, error) {
	const attempts = 8
	before, err := c.Mapper.TotalWritten(name)
	if err != nil {
		return nil, err
	}
	for attempt := 1; ; attempt++ {
		writes, err := c.Mapper.Written(name, region.Region)
		if err != nil {
			return nil, err
		}
		if region.baseline+writes.Sectors < before {
			return nil, fmt.Errorf("%w: %s has counted %d of %d sectors", errCleared, name, writes.Sectors, before-region.baseline)
		}
		after, err := c.Mapper.TotalWritten(name)
		if err != nil {
			return nil, err
		}
		if after == before || attempt == attempts {
			return writes.Areas, nil
		}
		before = after
	}
}
