package bench

import (
	"context"
	"flag"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/utils/ptr"

	"github.com/distort-io/distort/e2e/internal/measure/programs"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

var (
	measure = flag.Bool("measure", false, "measure, and write docs/performance.md and its plot")
	scale   = flag.String("scale", "100,10000", "how many volumes are there meanwhile, one figure after the other")
	callers = flag.String("callers", "1,32,100", "how many calls are made at a time")
	idle    = flag.Duration("idle", 2*time.Minute, "how long nothing is done, to see what that costs")
	doc     = flag.String("doc", "docs", "folder of performance.md, below the repository's root")
)

// volumesPerDrive is how many volumes a drive is given at most; its table has 128.
const volumesPerDrive = 100

// leastDrives is how many drives there are at least: with fewer, the callers of a small run
// would share writes that those of a large one cannot.
const leastDrives = 100

// aftermath is how long the writes that no caller waits for take to come.
const aftermath = 700 * time.Millisecond

// turns is how often product and baseline take turns in one measurement. It is odd, so that one turn is the median.
const turns = 3

// bench is one run.
type bench struct {
	t        *testing.T
	system   *programs.System
	product  *driver
	baseline *baseline
	names    int
}

func skipUnlessMeasuring(t *testing.T) {
	if !*measure {
		t.Skip("`make bench` measures")
	}
}

// TestMeasure is the benchmark.
func TestMeasure(t *testing.T) {
	skipUnlessMeasuring(t)
	scales, many := numbers(t, "scale", *scale), numbers(t, "callers", *callers)
	found := result{Origin: currentOrigin(t), Crowd: crowd{Others: min(slices.Max(scales), statedFor)}}
	if !t.Run("spans", found.measureSpans) || !t.Run("crowd", found.Crowd.measure) {
		return
	}
	for _, volumes := range scales {
		t.Run(strconv.Itoa(volumes), func(t *testing.T) {
			b := start(t, max(leastDrives, (volumes+perCaller(slices.Max(many)))/volumesPerDrive+2), nil)
			b.baseline = newBaseline(t, b.system)
			b.fill(volumes)
			b.settle(time.Minute)
			for _, n := range many {
				found.Rows = append(found.Rows, b.phases(volumes, n)...)
			}
			found.Sizes = append(found.Sizes, size{volumes, b.rss(), b.rest(time.Minute, *idle), b.restart()})
			must(t, found.write(t, *doc))
		})
	}
}

// start runs the programs with that further environment and so many claimed drives. Attachments get keys,
// as with the chart's defaults. What managerEnv sets takes precedence in the manager.
func start(t *testing.T, drives int, env []string, managerEnv ...string) *bench {
	t.Helper()
	// One agent stands for a whole cluster of them.
	unlimited := []string{"--kube-api-qps=2000", "--kube-api-burst=2000"}
	s := programs.Start(t, programs.Options{
		Node: []string{"DISTORT_HELPER_DRIVES=" + strconv.Itoa(drives)}, Fsync: true, Keys: true, Env: env, ManagerEnv: slices.Concat(env, managerEnv),
		Flags: map[string][]string{programs.Agent: unlimited, programs.Manager: unlimited},
	})
	b := &bench{t: t, system: s, product: newDriver(s.CSI)}
	b.claim(drives)
	return b
}

func numbers(t *testing.T, flag, text string) []int {
	t.Helper()
	var out []int
	for field := range strings.SplitSeq(text, ",") {
		n, err := strconv.Atoi(strings.Replace(strings.TrimSpace(field), "k", "000", 1))
		if err != nil || n < 1 {
			t.Fatalf("-%s=%s: %q must be a number from 1", flag, text, field)
		}
		out = append(out, n)
	}
	return out
}

// perCaller is how many calls are measured with so many callers: enough for the 99th
// percentile not to be the slowest.
func perCaller(callers int) int { return max(300, 6*callers) }

// claim gives all drives to DISTORT and waits until they can be used.
func (b *bench) claim(drives int) {
	t := b.t
	for i := range drives {
		must(t, b.system.API.Create(t.Context(), &v1alpha1.NVMeDeviceClaim{
			ObjectMeta: metav1.ObjectMeta{Namespace: programs.Namespace, Name: fmt.Sprintf("drive-%d", i)},
			Spec:       v1alpha1.NVMeDeviceClaimSpec{SerialNumber: fmt.Sprintf("INSTANT-%04d", i)},
		}))
	}
	must(t, wait.PollUntilContextTimeout(t.Context(), 500*time.Millisecond, 5*time.Minute, true, func(ctx context.Context) (bool, error) {
		var devices v1alpha1.NVMeDeviceList
		if err := b.system.API.List(ctx, &devices); err != nil {
			return false, err
		}
		usable := 0
		for _, d := range devices.Items {
			if d.Status.ClaimRef != nil && d.Status.FreeCapacity != nil && *d.Status.FreeCapacity > 0 {
				usable++
			}
		}
		return usable == drives, nil
	}))
	programs.Until(b.system, &v1alpha1.RDMAStorageNodeList{}, "the storage node is ready", func(n *v1alpha1.RDMAStorageNode) bool {
		return meta.IsStatusConditionTrue(n.Status.Conditions, v1alpha1.ConditionReady) && ptr.Deref(n.Status.FreeCapacity, 0) > 0
	})
	b.settle(2 * time.Second)
}

// more are names that no volume has had.
func (b *bench) more(n int) []string {
	out := make([]string, 0, n)
	for range n {
		b.names++
		out = append(out, fmt.Sprintf("pvc-bench-%06d", b.names))
	}
	return out
}

// fill makes volumes that stay.
func (b *bench) fill(n int) {
	m, err := run(b.t.Context(), 64, b.more(n), b.product.calls()[0])
	must(b.t, err)
	b.t.Logf("%d volumes made in %s, %.0f each second", n, m.Elapsed.Round(time.Millisecond), m.rate())
}

// phases measures each phase of a volume's life.
func (b *bench) phases(volumes, callers int) (all []*row) {
	n := perCaller(callers) / turns * turns
	rows := map[string]*row{}
	for _, phase := range []string{create, publish, unpublish, remove} {
		r := &row{Volumes: volumes, Callers: callers, Phase: phase, CPU: cpuTime{}, BaselineCPU: cpuTime{}}
		rows[phase] = r
		all = append(all, r)
	}
	for range turns {
		names := b.more(n / turns)
		for i, c := range b.product.calls() {
			r := rows[c.phase]
			before, began := count(b.t, b.system), b.cpu()
			m, err := run(b.t.Context(), callers, names, c)
			must(b.t, err)
			r.Product.add(m)
			b.pause(aftermath) // or the baseline would pay for them
			r.CPU.add(began, b.cpu())
			r.requests(count(b.t, b.system).since(before))
			began = b.cpu()
			m, err = run(b.t.Context(), callers, names, b.baseline.calls()[i])
			must(b.t, err)
			r.Baseline.add(m)
			r.BaselineCPU.add(began, b.cpu())
		}
	}
	// A caller that polls each second takes seconds for each volume.
	names := b.more(max(3, callers))
	for _, c := range b.baseline.polling().calls() {
		m, err := run(b.t.Context(), callers, names, c)
		must(b.t, err)
		rows[c.phase].Polling.add(m)
	}
	for _, r := range all {
		b.t.Log(r)
	}
	return all
}

func (b *bench) rss() map[string]int64 {
	out := map[string]int64{}
	for _, program := range []string{programs.Manager, programs.CSI, programs.Agent} {
		out[program] = b.system.Usage(program).RSS
	}
	return out
}

// settle waits until nothing was written for so long: what was measured before may
// still be checked.
func (b *bench) settle(quiet time.Duration) {
	last, since := count(b.t, b.system).writes(), time.Now()
	must(b.t, wait.PollUntilContextTimeout(b.t.Context(), time.Second, 5*time.Minute, false, func(context.Context) (bool, error) {
		if now := count(b.t, b.system).writes(); now != last {
			last, since = now, time.Now()
		}
		return time.Since(since) >= quiet, nil
	}))
}

// rest does nothing for a while, once the last scan of the drives has told of the calls.
func (b *bench) rest(scan, idle time.Duration) idleness {
	b.settle(scan)
	used := map[string]time.Duration{}
	for _, program := range []string{programs.Manager, programs.CSI, programs.Agent} {
		used[program] = -b.system.Usage(program).CPU
	}
	before := count(b.t, b.system)
	began := time.Now()
	b.pause(idle)
	for program := range maps.Clone(used) {
		used[program] += b.system.Usage(program).CPU
	}
	return idleness{For: time.Since(began), CPU: used, Requests: count(b.t, b.system).since(before)}
}

func (b *bench) pause(d time.Duration) {
	select {
	case <-time.After(d):
	case <-b.t.Context().Done():
	}
}

// restart starts another agent on the same node, and waits until it has reconciled all
// volumes. It must change none of them.
func (b *bench) restart() restart {
	logged, requests := len(b.system.Log(programs.Agent)), count(b.t, b.system)
	said := func(what string) int { return strings.Count(b.system.Log(programs.Agent)[logged:], what) }
	began := time.Now()
	b.system.Order("restart")
	must(b.t, wait.PollUntilContextTimeout(b.t.Context(), 20*time.Millisecond, 5*time.Minute, true, func(context.Context) (bool, error) {
		return said("reconciled every volume") > 0, nil
	}))
	took := time.Since(began)
	b.settle(2 * time.Second)
	found := restart{Took: took, Requests: count(b.t, b.system).since(requests)}
	const changed = "export changed"
	if !strings.Contains(b.system.Log(programs.Agent)[:logged], changed) {
		b.t.Errorf("the agent made exports without saying %q", changed)
	}
	if said(changed) > 0 || found.Requests.ofVolumes().writes() > 0 {
		b.t.Errorf("an agent that was restarted changed %d exports and asked for %v", said(changed), found.Requests)
	}
	return found
}
