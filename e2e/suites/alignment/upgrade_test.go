package alignment

import (
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/install"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// probeKernel prints the error of a misaligned read from a device that fails all I/O.
const probeKernel = `dmsetup create probe --table '0 128 error'; python3 -c '
import errno, mmap, os
try:
    os.preadv(os.open("/dev/mapper/probe", os.O_RDONLY | os.O_DIRECT), [memoryview(mmap.mmap(-1, 8192))[1:4097]], 0)
except OSError as e:
    print(errno.errorcode[e.errno])'; dmsetup remove --retry probe`

func TestAVolumeThatWasStagedWithoutAGuardAsksForARestart(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-unguarded")
	needsGuard := w.On(world.NodeA, probeKernel) != "EINVAL"
	suite.InstallReleased(t, w.Lab, w.Flow, nil)
	w.Provide(suite.Partition)
	v := w.Bound(w.Request(flow.Claim{Name: "old", Size: "32Mi"}, class(nil)))
	w.Start(world.NodeA, v)
	sum := w.Write(v)
	suite.Upgrade(t, w.Lab, install.Chart{})

	w.Distort("migrate", "-n", w.Namespace, v.Claim, "--apply", "--wait=false")
	if needsGuard {
		_, err := w.WaitEvent(t.Context(), "PersistentVolumeClaim", v.Claim, "PodRestartNeeded", world.NodeA, "not aligned")
		w.Must(err)
		_, err = w.WaitEvent(t.Context(), "PersistentVolumeClaim", v.Claim, v1alpha1.ReasonRestartRequired)
		w.Must(err)
		w.MustHave(v, sum)
	}
	w.Must(w.DeletePod(t.Context(), v.Name))
	w.Start(world.NodeA, v)
	w.Await(v, "has migrated", flow.Settled)
	w.MustHave(v, sum)
	misalign(w, v)
	if devices := w.On(world.NodeA, "dmsetup ls; ls /sys/block"); strings.Contains(devices, "distort-guard-") != needsGuard {
		t.Errorf("the kernel needs a guard: %t. The node has:\n%s", needsGuard, devices)
	}
	w.Finish(v)
}
