// Package walk takes volumes through a seeded sequence of steps, and compares them with a small reference model after
// each. It looks for features that work alone and fail together, so it prefers pairs of steps that it has not had yet.
// Some steps interrupt a copy, a migration or a rebuild; see interruptions.go.
package walk

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// The variables that choose a walk.
const (
	EnvSeed  = "DISTORT_WALK_SEED"
	EnvSteps = "DISTORT_WALK_STEPS"
	// EnvInterrupt is a regular expression. With it, each step is one of the scenarios whose names it matches.
	EnvInterrupt = "DISTORT_WALK_INTERRUPT"
)

// Options describe a cluster.
type Options struct {
	// Nodes are the storage nodes of each backend, by the name that kubectl distort migrate has for it.
	Nodes map[string][]string
	// Consumers run the pods.
	Consumers [2]string
	// Steps is how many are taken unless EnvSteps says so. 0 means until every ordered pair and every scenario is covered.
	Steps int
	// Short ends a walk without a number of steps when every scenario is covered, whatever pairs are missing.
	Short bool
	// InterruptEvery is after how many steps the next operation is interrupted.
	InterruptEvery int
	// Slow names the steps that take long in this cluster. Each is taken at most once in slowEvery steps.
	Slow []string
}

// The oldest volumes and snapshots beyond these numbers are deleted.
const maxVolumes, maxSnapshots = 3, 2

const (
	slowEvery = 40
	// limitsTimeout is ample for the one write by which the manager passes a limit on.
	limitsTimeout = 2 * time.Minute
)

type walk struct {
	Cluster
	Options
	t *testing.T
	// random is new for each step, so that a step which draws more numbers does not change the later ones.
	random *rand.Rand
	number int
	// limit is the number of steps, or 0. onlyInterrupts is true if EnvInterrupt is set.
	limit          int
	onlyInterrupts bool
	covered        *coverage
	// lastTaken has the number of the latest step of each name.
	lastTaken map[string]int

	// The last of the volumes has a pod, and gets the steps.
	volumes   []*Volume
	snapshots []*Snapshot
	backups   [][]client.Object
	// down or evacuated is a storage node, until the end of the following step.
	down, evacuated string
	// refusals counts steps, and written counts files.
	refusals, written int
}

// Run walks, and then deletes all that it has created.
func Run(t *testing.T, c Cluster, o Options) {
	w := &walk{Cluster: c, Options: o, t: t, onlyInterrupts: os.Getenv(EnvInterrupt) != "", lastTaken: map[string]int{}}
	w.covered = newCoverage(w.chosenScenarios())
	if w.onlyInterrupts {
		w.Steps = 0
	}
	w.limit = w.setting(EnvSteps, w.Steps)
	seed := w.setting(EnvSeed, 1)
	defer w.report(seed)
	for last := ""; !w.done(); {
		w.number++
		w.random = rand.New(rand.NewPCG(uint64(seed), uint64(w.number)))
		if w.interruptionIsDue() {
			last = w.interrupt(w.covered.nextScenario(w.random))
			continue
		}
		next := w.covered.nextStep(w.random, last, w.possibleSteps())
		w.take(next)
		w.covered.addPair(last, next.name)
		last = next.name
	}
	w.finish()
}

func (w *walk) report(seed int) {
	w.t.Logf("%d steps, %d of them refused as documented\n%s", w.number, w.refusals, w.covered)
	if !w.t.Failed() {
		return
	}
	replay := fmt.Sprintf("SEED=%d", seed)
	if w.limit > 0 {
		replay += fmt.Sprintf(" STEPS=%d", w.number)
	}
	if w.onlyInterrupts {
		replay += fmt.Sprintf(" INTERRUPT='%s'", os.Getenv(EnvInterrupt))
	}
	w.t.Log("to replay it:", replay)
}

func (w *walk) chosenScenarios() []scenario {
	pattern, err := regexp.Compile(os.Getenv(EnvInterrupt))
	if err != nil {
		w.t.Fatalf("%s: %v", EnvInterrupt, err)
	}
	chosen := slices.DeleteFunc(allScenarios(), func(s scenario) bool { return !pattern.MatchString(s.String()) })
	if len(chosen) == 0 {
		w.t.Fatalf("%s %q: must match one of %v", EnvInterrupt, pattern, allScenarios())
	}
	return chosen
}

func (w *walk) done() bool {
	switch {
	case w.limit > 0:
		return w.number >= w.limit
	case w.onlyInterrupts, w.Short:
		return w.covered.hasAllScenarios()
	}
	return w.covered.hasAllScenarios() && w.covered.hasAllPairs()
}

func (w *walk) interruptionIsDue() bool {
	switch {
	case w.onlyInterrupts:
		return true
	case w.nodeIsAway():
		return false // This step is the one that must work without the node.
	case w.limit == 0 && w.covered.hasAllScenarios():
		return false
	}
	return w.number-w.lastTaken[interruptStep] >= w.InterruptEvery
}

func (w *walk) nodeIsAway() bool { return w.down != "" || w.evacuated != "" }

func (w *walk) possibleSteps() []step {
	return slices.DeleteFunc(slices.Clone(steps), func(s step) bool {
		last, taken := w.lastTaken[s.name]
		tooSoon := taken && w.number-last < slowEvery && slices.Contains(w.Slow, s.name)
		return tooSoon || !w.possible(s.name)
	})
}

func (w *walk) setting(name string, byDefault int) int {
	n, err := strconv.Atoi(cmp.Or(os.Getenv(name), strconv.Itoa(byDefault)))
	if err != nil || n < 0 {
		w.t.Fatalf("%s %q: must be a whole number, 0 or more", name, os.Getenv(name))
	}
	return n
}

// begin logs the start of a step, and returns the function that records its duration.
func (w *walk) begin(name, detail string) (end func()) {
	began := time.Now()
	w.t.Logf("%s step %d: %s %s", began.Format(time.TimeOnly), w.number, name, detail)
	w.lastTaken[name] = w.number
	return func() { w.covered.spent[name] += time.Since(began) }
}

func (w *walk) take(s step) {
	defer w.begin(s.name, "")()
	if s.needsAllNodes {
		w.returnNode()
	}
	inherited := w.nodeIsAway()
	s.do(w)
	if w.nodeIsAway() {
		w.check()
		if !inherited {
			return
		}
		w.returnNode()
	}
	w.endStep()
}

// interruptStep is the name of the steps that run a scenario.
const interruptStep = "interrupt"

// interrupt runs a scenario. It returns the name of the step that its operation amounts to, or "" if that was aborted.
func (w *walk) interrupt(s scenario) (step string) {
	defer w.begin(interruptStep, s.String())()
	t := &trial{scenario: s, walk: w}
	if t.run() {
		step = t.operation.step()
	}
	if w.current().Node == "" {
		w.start(pick(w.random, w.Consumers[:]))
	}
	w.endStep()
	if t.hit {
		w.covered.hits[s.String()]++
	} else {
		w.covered.misses++
		w.t.Log("  not counted: the", s.kind.name, "had ended")
	}
	return step
}

// endStep deletes the oldest volumes and snapshots, and compares the cluster with the reference model.
func (w *walk) endStep() {
	for len(w.snapshots) > maxSnapshots {
		w.deleteSnapshot(w.snapshots[0])
	}
	for len(w.volumes) > maxVolumes {
		w.deleteVolume(w.volumes[0])
	}
	w.backups = append(w.backups, w.settle().backup())
	w.check()
}

func (w *walk) current() *Volume { return w.volumes[len(w.volumes)-1] }

func (w *walk) check() {
	v := w.current()
	if got := w.Read(v); got.MiB != v.MiB || !slices.Equal(got.Files, v.Files) {
		w.t.Fatalf("the pod of %s finds %+v, want %+v", v.Name, got, v.Content)
	}
	w.checkLimits(v)
}

// checkLimits reads the attachments of a volume, because its node learns the limits from those.
func (w *walk) checkLimits(v *Volume) {
	ctx, cancel := context.WithTimeout(w.t.Context(), limitsTimeout)
	defer cancel()
	what := fmt.Sprintf("the node of %s is told the limits %+v", v.Name, v.limits)
	w.must(w.Eventually(ctx, what, func(ctx context.Context) (string, error) {
		var all v1alpha1.NVMeVolumeAttachmentList
		if err := w.Client().List(ctx, &all); err != nil {
			return "", err
		}
		missing := "the volume has no attachment"
		for _, a := range all.Items {
			if a.VolumeHandle().Name != v.Handle.Name || a.IsClient() || v1alpha1.Deleting(&a) {
				continue
			}
			if told, _ := a.IOLimits(); told != v.limits {
				return fmt.Sprintf("attachment %s says %+v", a.Name, told), nil
			}
			missing = ""
		}
		return missing, nil
	}))
}

func (w *walk) finish() {
	w.returnNode()
	for len(w.snapshots) > 0 {
		w.deleteSnapshot(w.snapshots[0])
	}
	for len(w.volumes) > 1 {
		w.delete()
		w.check()
	}
	w.deleteVolume(w.current())
	w.settle()
	w.until("no orphan is left", func() string {
		if out, err := w.Plugin("recover"); err != nil {
			return out + err.Error()
		}
		return ""
	})
}

func (w *walk) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w *walk) until(what string, missing func() string) {
	w.t.Helper()
	if err := w.Eventually(w.t.Context(), what, func(context.Context) (string, error) { return missing(), nil }); err != nil {
		w.t.Fatalf("%v\n%s", err, w.read())
	}
}

func (w *walk) distort(args ...string) {
	w.t.Helper()
	w.t.Log("  kubectl distort", strings.Join(args, " "))
	if out, err := w.Plugin(args...); err != nil {
		w.t.Fatalf("%v: %s", err, out)
	}
}

func pick[T any](random *rand.Rand, among []T) T { return among[random.IntN(len(among))] }
