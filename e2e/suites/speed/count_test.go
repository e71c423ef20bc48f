package speed

import (
	"context"
	"fmt"
	"slices"
	"time"
)

// onStorage and onBoth are the guests whose instructions count for a step.
func (w bench) onStorage() []string { return []string{w.storage} }

func (w bench) onBoth() []string { return []string{w.storage, w.consumer} }

const (
	// turns is how often a short step is measured. The shell has as many for each half of its comparison with itself.
	turns = 4
	// Guests are at rest after so many checks in a row, with fewer instructions a second than this.
	restingChecks, restingRate = 3, 8e6
)

func (w bench) instructions(guests []string) float64 {
	count, err := w.Lab.Instructions(guests...)
	w.Must(err)
	return float64(count.All)
}

// atRest waits until the guests do next to nothing, and returns their instructions so far. It runs nothing in them.
func (w bench) atRest(guests []string) (count float64) {
	resting, checked := 0, time.Now()
	w.Must(w.Eventually(w.T.Context(), "the guests are at rest", func(context.Context) (string, error) {
		before, allowed := count, restingRate*time.Since(checked).Seconds()
		count, checked = w.instructions(guests), time.Now()
		// A guest that gets little of a busy host has a low rate too.
		if resting++; count-before > allowed || w.Lab.AnyBusy(guests...) {
			resting = 0
		}
		if resting < restingChecks {
			return fmt.Sprintf("%.0f instructions since the last check", count-before), nil
		}
		return "", nil
	}))
	return count
}

// settle gives each step the same beginning, and returns the instructions so far. Otherwise two timers fall into some steps:
// udev ends its idle workers after three seconds, and ZFS commits after five. A new property ends the workers now.
func (w bench) settle(guests []string) float64 {
	for _, guest := range guests {
		w.On(guest, "udevadm settle --timeout 600; udevadm control --property=SETTLED=1; [ ! -e /dev/zfs ] || zpool sync")
	}
	return w.atRest(guests)
}

// count returns the instructions of a step, with those of what it sets off, such as udev's rules.
func (w bench) count(guests []string, step func()) float64 {
	before := w.settle(guests)
	step()
	return w.atRest(guests) - before
}

// cost has the instructions of each turn of a step.
type cost []float64

// least is the figure of a step: cold caches and periodic work only ever add to a turn.
func (c cost) least() float64 { return slices.Min(c) }

func (c cost) ratio(to cost) string { return fmt.Sprintf("%.2f", c.least()/to.least()) }

// againstItself is the ratio between the figures of the even and of the odd turns. One turn has none.
func (c cost) againstItself() string {
	if len(c) < 2 {
		return ""
	}
	var halves [2]cost
	for i, turn := range c {
		halves[i%2] = append(halves[i%2], turn)
	}
	return halves[1].ratio(halves[0])
}

// comparison is the cells of a step, in units of so many instructions.
func (c cost) comparison(baseline cost, unit float64) []string {
	return []string{fmt.Sprintf("%.0f", c.least()/unit), fmt.Sprintf("%.0f", baseline.least()/unit), c.ratio(baseline), baseline.againstItself()}
}
