package crashtest_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/distort-io/distort/modules/agent/internal/agenttest"
	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/nvmeof/nvmeoftest/spdkfake"
)

// killer ends an agent at its n-th effect of one kind, n from 1.
type killer struct {
	kind agenttest.EffectKind
	arm  func(w *scenario.World, a *scenario.Agent, n int)
}

// Programs are counted from 0; zeroing counts as one.
var killers = map[string]killer{
	"before a configfs change": {agenttest.ConfigfsChange, func(w *scenario.World, _ *scenario.Agent, n int) { w.Node.Kernel.KillAt(n) }},
	"after a configfs change":  {agenttest.ConfigfsChange, func(w *scenario.World, _ *scenario.Agent, n int) { w.Node.Kernel.KillAfter(n) }},
	"before a program":         {agenttest.DriveProgram, func(w *scenario.World, _ *scenario.Agent, n int) { w.Node.Drive.Runner().KillBefore(n - 1) }},
	"after a program":          {agenttest.DriveProgram, func(w *scenario.World, _ *scenario.Agent, n int) { w.Node.Drive.Runner().KillAfter(n - 1) }},
	"before a program of ZFS":  {agenttest.ZFSProgram, func(w *scenario.World, _ *scenario.Agent, n int) { w.Node.Pools.Runner().KillBefore(n - 1) }},
	"after a program of ZFS":   {agenttest.ZFSProgram, func(w *scenario.World, _ *scenario.Agent, n int) { w.Node.Pools.Runner().KillAfter(n - 1) }},
	"before a change of nfsd":  {agenttest.NFSChange, func(w *scenario.World, _ *scenario.Agent, n int) { w.Node.NFS.KillBefore(n - 1) }},
	"after a change of nfsd":   {agenttest.NFSChange, func(w *scenario.World, _ *scenario.Agent, n int) { w.Node.NFS.KillAfter(n - 1) }},
	"before an API write":      {agenttest.APIWrite, func(_ *scenario.World, a *scenario.Agent, n int) { a.KillAtWrite(n, false) }},
	"after an API write":       {agenttest.APIWrite, func(_ *scenario.World, a *scenario.Agent, n int) { a.KillAtWrite(n, true) }},
}

// spdkKillers are those of an agent whose volumes are SPDK's. In the last two it is
// SPDK that ends, restarts, and has forgotten all but what is on the drive.
var spdkKillers = map[string]killer{
	"before a call of SPDK":           {agenttest.SPDKCall, func(w *scenario.World, _ *scenario.Agent, n int) { w.Node.SPDK.AtChange(n, spdkfake.KillBefore) }},
	"after a call of SPDK":            {agenttest.SPDKCall, func(w *scenario.World, _ *scenario.Agent, n int) { w.Node.SPDK.AtChange(n, spdkfake.KillAfter) }},
	"before a change in sysfs":        {agenttest.SysfsChange, func(w *scenario.World, _ *scenario.Agent, n int) { w.Node.Sysfs.KillAt(n, false) }},
	"after a change in sysfs":         {agenttest.SysfsChange, func(w *scenario.World, _ *scenario.Agent, n int) { w.Node.Sysfs.KillAt(n, true) }},
	"before a program":                killers["before a program"],
	"before an API write":             killers["before an API write"],
	"after an API write":              killers["after an API write"],
	"by SPDK's end, before a call":    {agenttest.SPDKCall, func(w *scenario.World, _ *scenario.Agent, n int) { w.Node.SPDK.AtChange(n, spdkfake.RestartBefore) }},
	"by SPDK's end, before an answer": {agenttest.SPDKCall, func(w *scenario.World, _ *scenario.Agent, n int) { w.Node.SPDK.AtChange(n, spdkfake.RestartAfter) }},
}

// nodeKind is a kind of storage node.
type nodeKind struct {
	name    string
	world   func(t *testing.T) *scenario.World
	killers map[string]killer
	flows   []flow
}

func nodeKinds() []nodeKind {
	return []nodeKind{
		{"kernel", func(t *testing.T) *scenario.World { return scenario.NewWorld(t) }, killers,
			slices.Concat(driveFlows(), poolFlows(), poolHolesFlows(), datasetFlows(), keyFlows(), importFlows(), []flow{inventoryFlow(), shutdownFlow()})},
		{"lvm", func(t *testing.T) *scenario.World { return scenario.NewLVMWorld(t, v1alpha1.VolumeManagerLVM) }, lvmKillers, lvmFlows()},
		{"lvm-thin", func(t *testing.T) *scenario.World { return scenario.NewLVMWorld(t, v1alpha1.VolumeManagerLVMThin) }, lvmKillers, slices.Concat(lvmFlows(), thinFlows(), thinHolesFlows())},
		{"spdk", func(t *testing.T) *scenario.World {
			return scenario.NewWorldOn(t, agenttest.NewSPDKNode(t, scenario.NodeName, scenario.Serial, scenario.DriveSize))
		}, spdkKillers, append(driveFlows(), lvolFlows()...)},
	}
}

// ended reports whether what was armed has come.
func ended(w *scenario.World, a *scenario.Agent) bool {
	return a.Dead() || w.Node.SPDK != nil && w.Restarts && w.Node.SPDK.Faultless()
}

// flow is something that agents do, from a world that is settled to one that is
// settled again.
type flow struct {
	name string
	// arrange comes first; an undisturbed agent settles what it leaves.
	arrange func(*scenario.World)
	// action is what the agent that is killed has to deal with.
	action func(*scenario.World)
	// run is how an agent deals with it; nil is agent.settle.
	run func(*scenario.Agent) error
	// meanwhile comes between two agents; nil is nothing.
	meanwhile func(*scenario.World)
	// check says what is wrong at the end.
	check func(*scenario.World) []string
}

// counts is the figure of one flow.
type counts struct {
	points, leaks, doubleUses int
	// effects are those of the last agent that had the flow's action to deal with, if the node has logged them.
	effects map[agenttest.EffectKind][]string
}

// crash kills an agent at each effect of the flow, lets the next agent finish, and counts what is wrong.
// With -short it leaves out the call sites in tried, and adds the others.
func (f flow) crash(t *testing.T, at nodeKind, sites *agenttest.Sites, called func(string), tried map[string]bool) {
	t.Helper()
	var sum counts
	run := func(name string, k killer, n int, log *agenttest.EffectLog) (died bool) {
		w := at.world(t)
		defer w.Close()
		w.Node.Sites, w.Node.Effects = sites, log
		if w.Node.SPDK != nil {
			w.Node.SPDK.Observe(func(method string) { called(method); log.Add(agenttest.SPDKCall, method) })
			w.Restarts = strings.HasPrefix(name, "by SPDK's end")
		}
		return f.once(w, func(a *scenario.Agent) { k.arm(w, a, n) }, fmt.Sprintf("killed %s, number %d", name, n), &sum)
	}
	run("never", killer{arm: func(*scenario.World, *scenario.Agent, int) {}}, 0, &agenttest.EffectLog{})
	effects := sum.effects
	for name, k := range at.killers {
		for n := 1; !t.Failed(); n++ {
			if testing.Short() {
				if n > len(effects[k.kind]) {
					break
				}
				site := name + effects[k.kind][n-1]
				if tried[site] {
					continue
				}
				tried[site] = true
			}
			if !run(name, k, n, nil) {
				break
			}
			sum.points++
		}
	}
	if len(effects) == 0 || sum.points == 0 && !testing.Short() {
		t.Error("no agent died: the flow proves nothing")
	}
	fmt.Fprintf(os.Stdout, "crash-points: agent backend=%s flow=%s points=%d leaks=%d doubleUses=%d\n", at.name, f.name, sum.points, sum.leaks, sum.doubleUses)
}

// once is one kill, or none, and what comes after it.
func (f flow) once(w *scenario.World, arm func(*scenario.Agent), when string, sum *counts) (died bool) {
	t := w.T
	t.Helper()
	settle := f.run
	if settle == nil {
		settle = (*scenario.Agent).Settle
	}
	f.arrange(w)
	if err := w.Boot().Settle(); err != nil {
		t.Fatalf("%s: arrange: %v", when, err)
	}
	f.action(w)
	a := w.NewAgent()
	arm(a)
	w.Node.Effects.Take()
	a.Start()
	_ = settle(a)
	died, sum.effects = ended(w, a), w.Node.Effects.Take()
	w.Node.Revive()
	report := func(count *int, what string, found []string) {
		for _, problem := range found {
			t.Errorf("%s: %s: %s", when, what, problem)
		}
		*count += len(found)
	}
	report(&sum.doubleUses, "double use before the next agent", doubleUses(w))
	if f.meanwhile != nil {
		f.meanwhile(w)
	}
	if err := settle(w.Boot()); err != nil {
		t.Errorf("%s: the next agent does not finish: %v", when, err)
	}
	report(&sum.doubleUses, "double use", doubleUses(w))
	report(&sum.leaks, "leak", w.Leaks())
	for _, problem := range slices.Concat(w.Unfinished(), f.check(w)) {
		t.Errorf("%s: %s", when, problem)
	}
	return died
}

// TestCrashPoints kills the agent at every effect of every flow. It fails when a
// place in the code that has an effect was in no flow. With -short, each kind of node has one kill of each kind for a call site.
func TestCrashPoints(t *testing.T) {
	sites := agenttest.NewSites()
	var mu sync.Mutex
	called := map[string]bool{}
	t.Run("flows", func(t *testing.T) {
		for _, at := range nodeKinds() {
			tried := map[string]bool{}
			for _, f := range at.flows {
				t.Run(at.name+"/"+f.name, func(t *testing.T) {
					if !testing.Short() { // which flow gets a call site must not be left to chance
						t.Parallel()
					}
					f.crash(t, at, sites, func(method string) {
						mu.Lock()
						defer mu.Unlock()
						called[method] = true
					}, tried)
				})
			}
		}
	})
	if t.Failed() {
		return
	}
	for _, method := range spdkMethods(t) {
		if !called[method] {
			t.Errorf("no flow comes to this call of SPDK: %s", method)
		}
	}
	all := effectSites(t)
	for _, site := range sites.Missing(all) {
		t.Errorf("no flow comes to this effect: %s", site)
	}
	t.Logf("%d places with an effect were reached", len(all))
}
