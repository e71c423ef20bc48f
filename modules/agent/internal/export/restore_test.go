package export_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/nvmeof/nvmeoftest"
)

func TestAnAddressThatComesLateOpensForAllVolumesAtOnce(t *testing.T) {
	w := scenario.NewWorld(t)
	for _, name := range []string{"pvc-1", "pvc-2", "pvc-3"} {
		p := w.Node.Partition(name, scenario.VolumeSize)
		w.Create(p)
		w.Create(w.Node.Attachment(p, scenario.Consumer))
	}
	w.Boot().MustSettle()
	portals := w.Node.Portals(t.Context()).Portals
	w.Node.Reboot()
	w.Node.SetPortals()
	a := w.Boot()
	a.MustSettle()

	w.Node.SetPortals(portals...)
	w.Node.Kernel.Trace()
	a.MustSettle()
	trace := w.Node.Kernel.Trace()
	links := func(line string) bool { return strings.HasPrefix(line, "symlink ports/") }
	if first := slices.IndexFunc(trace, links); first < 0 || len(trace)-first != 3 || !links(trace[first+1]) || !links(trace[first+2]) {
		t.Errorf("the three links of the port are not the last three effects:\n%s", strings.Join(trace, "\n"))
	}
}

func TestHostsWaitForADriveThatComesLateAndOthersDoNot(t *testing.T) {
	w := scenario.NewPoolWorld(t)
	late, ready := w.Node.Partition("pvc-1", scenario.VolumeSize), w.Node.Volume("pvc-2", scenario.VolumeSize)
	w.Create(late)
	w.Create(ready)
	waits, goesOn := w.AttachUniquely(late, scenario.Consumer), w.AttachUniquely(ready, scenario.Consumer)
	w.Boot().MustSettle()

	w.Node.Reboot()
	w.Node.Pull(true)
	a := w.Boot()
	if err := w.Connect(goesOn, ready).Write(1, "at once"); err != nil {
		t.Errorf("the volume that is ready: %v", err)
	}
	host := w.Connect(waits, late)
	a.MustSettle()
	// The agent's next life finds the standby export, and keeps it.
	a = w.Boot()
	a.MustSettle()
	if err := host.Write(1, "early"); !errors.Is(err, nvmeoftest.ErrInaccessible) {
		t.Fatalf("a write while the drive is missing: %v, want it queued", err)
	}
	if got, want := w.Node.Standby(), []string{fmt.Sprint(scenario.VolumeSize, "/512")}; !slices.Equal(got, want) {
		t.Errorf("placeholders %v, want %v", got, want)
	}

	w.Node.Pull(false)
	a.MustSettle()
	if err := host.Write(1, "late"); err != nil || host.LostDisk() {
		t.Errorf("a write once the drive is there: %v; the host lost its disk: %t", err, host.LostDisk())
	}
	if w.Reload(late); scenario.Condition(late.Status.Conditions, v1alpha1.ConditionExported) != "True/Exported" || len(w.Node.Standby()) > 0 {
		t.Errorf("Exported is %s, and placeholders %v are left", scenario.Condition(late.Status.Conditions, v1alpha1.ConditionExported), w.Node.Standby())
	}
}

func TestHostsWaitForAPoolThatIsNotDeclared(t *testing.T) {
	w := scenario.NewPoolWorld(t)
	v := w.Node.Volume("pvc-1", scenario.VolumeSize)
	w.Create(v)
	at := w.AttachUniquely(v, scenario.Consumer)
	w.Boot().MustSettle()

	w.Node.Reboot()
	w.Delete(w.Node.StorageNode())
	a := w.Boot()
	host := w.Connect(at, v)
	if err := host.Write(1, "early"); !errors.Is(err, nvmeoftest.ErrInaccessible) {
		t.Fatalf("a write while the pool is not declared: %v, want it queued", err)
	}
	w.Create(w.Node.StorageNode())
	a.MustSettle()
	if err := host.Write(1, "late"); err != nil || host.LostDisk() {
		t.Errorf("a write once it is: %v; the host lost its disk: %t", err, host.LostDisk())
	}
}

func TestAModuleOfAnotherReleaseSeriesIsReported(t *testing.T) {
	for module, want := range map[string]string{"2.3.5-1": "", "2.1.11-1+deb12u1": "False/VersionsDiffer"} {
		w := scenario.NewPoolWorld(t)
		w.Node.Pools.LoadModule(module)
		w.Boot().MustSettle()
		n := w.Node.StorageNode()
		if w.Reload(n); strings.TrimPrefix(scenario.Condition(n.Status.Conditions, v1alpha1.ConditionZFSCompatible), scenario.Condition(nil, "")) != want {
			t.Errorf("module %s: %+v, want ZFSCompatible %q", module, n.Status.Conditions, want)
		}
	}
}

// rebootWithSlowActivation restores 40 attached thin volumes, and returns how long that took and how many stand by.
// The first volumes take three seconds each to activate, and then LVM hangs.
func rebootWithSlowActivation(t *testing.T, activated int, hang time.Duration) (took time.Duration, standby int) {
	synctest.Test(t, func(t *testing.T) {
		w := scenario.NewLVMWorld(t, v1alpha1.VolumeManagerLVMThin)
		for i := range 40 {
			p := w.Node.Partition(fmt.Sprint("pvc-", i), 4<<20)
			w.Create(p)
			w.AttachUniquely(p, scenario.Consumer)
		}
		w.Boot().MustSettle()
		w.Node.Reboot()
		w.Node.BeforeProgram = func(args []string) {
			if args[0] != "vgchange" {
				return
			}
			for range activated {
				<-time.After(3 * time.Second)
				w.Node.LVM.ActivateNext()
			}
			<-time.After(hang)
		}
		began := time.Now()
		w.Boot()
		took, standby = time.Since(began), len(w.Node.Standby())
		if exports := len(w.States()); exports != 40 {
			t.Errorf("%d exports, want 40", exports)
		}
		<-time.After(hang) // LVM ends
	})
	return took, standby
}

func TestVolumesThatAreActivatedSlowlyDoNotStandBy(t *testing.T) {
	if _, standby := rebootWithSlowActivation(t, 41, 0); standby > 0 {
		t.Errorf("%d volumes stand by", standby)
	}
}

func TestADriveThatHangsDelaysTheRestoreOnce(t *testing.T) {
	for activated, limit := range map[int]time.Duration{0: 35 * time.Second, 5: 70 * time.Second} {
		if took, standby := rebootWithSlowActivation(t, activated, time.Hour); took > limit || standby < 40-activated {
			t.Errorf("LVM hangs after %d volumes: the restore took %s, and %d volumes stand by", activated, took, standby)
		}
	}
}
