package app_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/nvmeof/nvmeoftest"
)

func TestAnAddressThatComesLateOpensForAllVolumesAtOnce(t *testing.T) {
	w := newWorld(t)
	for _, name := range []string{"pvc-1", "pvc-2", "pvc-3"} {
		p := w.node.Partition(name, sliceSize)
		w.create(p)
		w.create(w.node.Attachment(p, consumer))
	}
	w.boot().mustSettle()
	portals := w.node.Portals(t.Context()).Portals
	w.node.Reboot()
	w.node.SetPortals()
	a := w.boot()
	a.mustSettle()

	w.node.SetPortals(portals...)
	w.node.Kernel.Trace()
	a.mustSettle()
	trace := w.node.Kernel.Trace()
	links := func(line string) bool { return strings.HasPrefix(line, "symlink ports/") }
	if first := slices.IndexFunc(trace, links); first < 0 || len(trace)-first != 3 || !links(trace[first+1]) || !links(trace[first+2]) {
		t.Errorf("the three links of the port are not the last three effects:\n%s", strings.Join(trace, "\n"))
	}
}

func TestHostsWaitForADriveThatComesLateAndOthersDoNot(t *testing.T) {
	w := newPoolWorld(t)
	late, ready := w.node.Partition("pvc-1", sliceSize), w.node.Volume("pvc-2", sliceSize)
	w.create(late)
	w.create(ready)
	waits, goesOn := w.attachUniquely(late, consumer), w.attachUniquely(ready, consumer)
	w.boot().mustSettle()

	w.node.Reboot()
	w.node.Pull(true)
	a := w.boot()
	if err := w.connect(goesOn, ready).Write(1, "at once"); err != nil {
		t.Errorf("the volume that is ready: %v", err)
	}
	host := w.connect(waits, late)
	a.mustSettle()
	// The agent's next life finds the standby export, and keeps it.
	a = w.boot()
	a.mustSettle()
	if err := host.Write(1, "early"); !errors.Is(err, nvmeoftest.ErrInaccessible) {
		t.Fatalf("a write while the drive is missing: %v, want it queued", err)
	}
	if got, want := w.node.Standby(), []string{fmt.Sprint(sliceSize, "/512")}; !slices.Equal(got, want) {
		t.Errorf("placeholders %v, want %v", got, want)
	}

	w.node.Pull(false)
	a.mustSettle()
	if err := host.Write(1, "late"); err != nil || host.LostDisk() {
		t.Errorf("a write once the drive is there: %v; the host lost its disk: %t", err, host.LostDisk())
	}
	if w.reload(late); condition(late.Status.Conditions, v1alpha1.ConditionExported) != "True/Exported" || len(w.node.Standby()) > 0 {
		t.Errorf("Exported is %s, and placeholders %v are left", condition(late.Status.Conditions, v1alpha1.ConditionExported), w.node.Standby())
	}
}

func TestHostsWaitForAPoolThatIsNotDeclared(t *testing.T) {
	w := newPoolWorld(t)
	v := w.node.Volume("pvc-1", sliceSize)
	w.create(v)
	at := w.attachUniquely(v, consumer)
	w.boot().mustSettle()

	w.node.Reboot()
	w.delete(w.node.StorageNode())
	a := w.boot()
	host := w.connect(at, v)
	if err := host.Write(1, "early"); !errors.Is(err, nvmeoftest.ErrInaccessible) {
		t.Fatalf("a write while the pool is not declared: %v, want it queued", err)
	}
	w.create(w.node.StorageNode())
	a.mustSettle()
	if err := host.Write(1, "late"); err != nil || host.LostDisk() {
		t.Errorf("a write once it is: %v; the host lost its disk: %t", err, host.LostDisk())
	}
}

func TestAModuleOfAnotherReleaseSeriesIsReported(t *testing.T) {
	for module, want := range map[string]string{"2.3.5-1": "", "2.1.11-1+deb12u1": "False/VersionsDiffer"} {
		w := newPoolWorld(t)
		w.node.Pools.LoadModule(module)
		w.boot().mustSettle()
		n := w.node.StorageNode()
		if w.reload(n); strings.TrimPrefix(condition(n.Status.Conditions, v1alpha1.ConditionZFSCompatible), condition(nil, "")) != want {
			t.Errorf("module %s: %+v, want ZFSCompatible %q", module, n.Status.Conditions, want)
		}
	}
}

func newPoolWorld(t *testing.T) *world {
	w := newWorld(t)
	withPool(w)
	return w
}
