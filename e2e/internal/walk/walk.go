// Package walk takes volumes through a seeded sequence of steps, and compares them with a small reference model after
// each. It looks for features that work alone and fail together, so it prefers pairs of steps that it has not had yet.
package walk

import (
	"cmp"
	"context"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"
)

// The variables that choose a walk.
const (
	EnvSeed  = "DISTORT_WALK_SEED"
	EnvSteps = "DISTORT_WALK_STEPS"
)

// Options describe a cluster.
type Options struct {
	// Nodes are the storage nodes of each backend, by the name that kubectl distort migrate has for it.
	Nodes map[string][]string
	// Consumers run the pods.
	Consumers [2]string
	// Steps is how many are taken unless EnvSteps says so. 0 means until every ordered pair was taken.
	Steps int
}

// The oldest volumes and snapshots beyond these numbers are deleted.
const maxVolumes, maxSnapshots = 3, 2

type walk struct {
	Cluster
	Options
	t *testing.T
	// random is new for each step, so that a step which draws more numbers does not change the later ones.
	random *rand.Rand
	number int

	// The last of the volumes has a pod, and gets the steps.
	volumes   []*Volume
	snapshots []*Snapshot
	backups   [][]client.Object
	// down or evacuated is a storage node, until the end of the following step.
	down, evacuated string
	refusals        int
}

// Run walks, and then deletes all that it has created.
func Run(t *testing.T, c Cluster, o Options) {
	w, covered := &walk{Cluster: c, Options: o, t: t}, coverage{}
	seed, limit := w.setting(EnvSeed, 1), w.setting(EnvSteps, o.Steps)
	defer func() {
		t.Logf("%d steps, %d of them refused as documented\n%s", w.number, w.refusals, covered)
		if t.Failed() {
			t.Logf("to replay it: SEED=%d STEPS=%d", seed, w.number)
		}
	}()
	for last := ""; w.number < limit || limit == 0 && len(covered) < len(steps)*len(steps); {
		w.number++
		w.random = rand.New(rand.NewPCG(uint64(seed), uint64(w.number)))
		next := covered.next(w.random, last, slices.DeleteFunc(slices.Clone(steps), func(s step) bool { return !w.possible(s.name) }))
		w.take(next)
		covered.add(last, next.name)
		last = next.name
	}
	w.finish()
}

func (w *walk) setting(name string, byDefault int) int {
	n, err := strconv.Atoi(cmp.Or(os.Getenv(name), strconv.Itoa(byDefault)))
	if err != nil || n < 0 {
		w.t.Fatalf("%s %q: must be a whole number, 0 or more", name, os.Getenv(name))
	}
	return n
}

func (w *walk) take(s step) {
	w.t.Logf("%s step %d: %s", time.Now().Format(time.TimeOnly), w.number, s.name)
	if s.needsAllNodes {
		w.returnNode()
	}
	inherited := w.down+w.evacuated != ""
	if s.do(w); w.down+w.evacuated != "" {
		if w.check(); !inherited {
			return
		}
		w.returnNode()
	}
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
