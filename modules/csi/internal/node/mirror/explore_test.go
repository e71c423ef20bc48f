package mirror

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

var seeds = flag.Int("seeds", 40, "how many random schedules the model runs")

// disturb does one thing to the world at random, and names it.
func (m *model) disturb(random *rand.Rand) string {
	r := m.replicas[m.object.Status.Replicas[random.IntN(len(m.replicas))].Name]
	// One drive fails at a time.
	allWell := !m.diverging() && !slices.ContainsFunc(slices.Collect(maps.Values(m.replicas)), func(r *replica) bool { return r.ill() || r.lostCache() })
	mayChangeHolder := !m.diverging() && slices.ContainsFunc(m.current(), func(r *replica) bool { return !r.silent })
	switch kind := random.IntN(33); {
	case kind < 2:
		r.cut, r.unnoticed = true, kind == 0
		return "cut " + r.name
	case kind == 2 && allWell && len(m.current()) > 1:
		m.losePower(r)
		return "power loss of " + r.name
	case (kind == 3 || kind == 4) && allWell:
		if r.ailment = ailment(random.IntN(int(refusing) + 1)); r.ailment == sound {
			r.bad[random.IntN(regions)] = true
			m.hadBadBlock = true
		}
		return fmt.Sprint("ailment ", r.ailment, " of ", r.name)
	case kind == 5:
		m.apiDown, m.lateAnswer = random.IntN(2) == 0, true
		return "API trouble"
	case kind == 6 && m.late != nil:
		_ = m.write(m.late)
		return "a late write arrives"
	case kind == 7, kind == 8:
		m.plugin.kill()
		m.start(m.plugin.kernel)
		return "kill"
	case kind == 20 && mayChangeHolder && m.device() != nil:
		m.crashHolder()
		m.handOver()
		return "the holder crashes, and the pod's node takes over"
	case kind == 9 && mayChangeHolder:
		if random.IntN(2) == 0 {
			m.keepFormer()
			m.takeOver()
			m.writeAsFormer(random.IntN(regions))
			return "the holder is replaced while it lives"
		}
		m.plugin.kill()
		if random.IntN(3) == 0 {
			m.holdWithoutPod()
			m.askForComparison()
			return "the holder crashes, and the next one only compares"
		}
		m.takeOver()
		return "the holder crashes"
	case kind == 10:
		r.silent = true
		return "silence " + r.name
	case kind == 11 && m.former != nil:
		m.writeAsFormer(random.IntN(regions))
		return "the former holder's pod writes"
	case kind == 14, kind == 15:
		m.beginCheckpoint()
		return "checkpoint"
	case kind == 16:
		m.removeDisks(r)
		return "the kernel removes the disk of " + r.name
	case kind == 17 && m.plugin.top() != nil:
		how := []string{"cleared", "deleted"}[random.IntN(2)]
		counterLosses[how](m.plugin.top())
		return "the gate's counters are " + how
	case kind == 18:
		full, alsoInMemory := random.IntN(2) == 0, random.IntN(3) == 0
		m.fill(m.store().Dir, full)
		m.fill(m.store().Fallback, full && alsoInMemory)
		return fmt.Sprint("the disk is full: ", full, ", and the memory: ", full && alsoInMemory)
	case kind == 19:
		m.askForComparison()
		return "comparison"
	case kind == 12, kind == 13:
		r.lagging = true
		return "lag of " + r.name
	}
	m.mend(r)
	return "mend " + r.name
}

func (m *model) checkNoFalseAlarm() {
	if v := m.object.Status.Verification; v != nil && !m.hadBadBlock {
		m.expect(v.DifferentBytes == 0, "a comparison has raised a false alarm: %+v", v)
	}
}

func explore(t *testing.T, seed uint64, s sabotage) error {
	random := rand.New(rand.NewPCG(seed, 0))
	replicas, minCurrent := 2+random.Int32N(2), 1+random.Int32N(3)/2
	calm, idleness := 2+random.IntN(12), 1+random.IntN(4)
	err := simulate(t, replicas, minCurrent, s, func(m *model) {
		m.object.Status.Replicas[seed%2].Node = "node" // it is read first, also after its rebuild
		if seed%3 == 0 {
			m.replicas["a"].sectorSize = 4096
			m.object.Annotations = map[string]string{v1alpha1.BlockSizeAnnotation: "4096"}
		}
		for i := 0; m.violation == nil && i < 400 && !m.doomed(); i++ {
			if random.IntN(calm) == 0 {
				what := m.disturb(random)
				m.history = append(m.history, strings.ToUpper(what))
			}
			if random.IntN(4) == 0 {
				m.manage()
			}
			if random.IntN(idleness) == 0 {
				m.request([]operation{read, readAhead, write, write, write, discard, flush}[random.IntN(7)], random.IntN(regions))
			}
			m.pass(time.Duration(random.IntN(4)) * effectTime)
			m.checkNoFalseAlarm()
		}
		m.fill(m.store().Fallback, false)
		m.pass(30 * time.Second)
		if m.mayRest() {
			m.mustRest()
		}
		m.heal()
		m.checkEqual()
		m.checkNoFalseAlarm()
	})
	if err != nil {
		return fmt.Errorf("seed %d, %d replicas of which %d must be current: %w", seed, replicas, minCurrent, err)
	}
	return nil
}

func TestModelKeepsEveryWrite(t *testing.T) {
	for seed := range uint64(*seeds) {
		if err := explore(t, seed, noSabotage); err != nil {
			t.Error(err)
		}
	}
}

func TestModelNoticesAMissingRule(t *testing.T) {
	for name, s := range map[string]sabotage{
		"rule 1: stale is not recorded":                       staleNotRecorded,
		"rule 2: a stale replica is used":                     staleHidden,
		"rule 3: a former holder is not fenced":               notFenced,
		"rule 4: a lost cache is trusted":                     lostCacheHidden,
		"rule 4: a crash is ignored":                          crashHidden,
		"rule 6: counters that have lost a write are trusted": lostCountsHidden,
	} {
		t.Run(name, func(t *testing.T) {
			for seed := range uint64(1000) {
				if err := explore(t, seed, s); err != nil && strings.Contains(err.Error(), "is current with") {
					t.Log(strings.Split(err.Error(), ", after: ")[0])
					return
				}
			}
			t.Error("no violation was found")
		})
	}
}
