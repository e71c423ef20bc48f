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
	return float64(count)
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

// count returns the instructions of a step, with those of what it sets off, such as udev's rules.
func (w bench) count(guests []string, step func()) float64 {
	before := w.atRest(guests)
	step()
	return w.atRest(guests) - before
}

// cost has the instructions of each turn of a step.
type cost []float64

// least is the figure of a step: cold caches and periodic work only ever add to a turn.
func (c cost) least() float64 { return slices.Min(c) }

// typical is the figure of requests, whose turns scatter in both directions.
func (c cost) typical() float64 { return median(c) }

// figure makes one number of a cost.
type figure func(cost) float64

func (f figure) ratio(a, b cost) string { return fmt.Sprintf("%.2f", f(a)/f(b)) }

// againstItself is the ratio between the figures of the even and of the odd turns. One turn has none.
func (f figure) againstItself(c cost) string {
	if len(c) < 2 {
		return ""
	}
	var halves [2]cost
	for i, turn := range c {
		halves[i%2] = append(halves[i%2], turn)
	}
	return f.ratio(halves[1], halves[0])
}

// comparison is the cells of a step, in units of so many instructions.
func (f figure) comparison(ours, baseline cost, unit float64) []string {
	return []string{fmt.Sprintf("%.0f", f(ours)/unit), fmt.Sprintf("%.0f", f(baseline)/unit), f.ratio(ours, baseline), f.againstItself(baseline)}
}
