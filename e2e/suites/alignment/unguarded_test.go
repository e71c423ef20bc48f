package alignment

import (
	"context"
	"regexp"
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

func TestANodeWithoutTheModuleKeepsItsPodsAndSaysSo(t *testing.T) {
	w, ctx := world.OpenForReplicas(t, "e2e-no-raid0"), t.Context()
	if w.On(world.NodeB, probeKernel) == "EINVAL" {
		t.Skip("this kernel needs no guard")
	}
	w.On(world.NodeB, "modprobe -r raid0 raid1; [ ! -e /sys/module/md_mod ]")
	w.Configure("csiNode.loadModules=false", "podFailover.enabled=true")
	w.Provide(suite.Partition)
	v := w.Bound(w.Request(flow.Claim{Name: "data", Size: "32Mi"}, class(nil)))
	name, err := w.CreateSet(ctx, v.Pod("app", world.NodeB))
	w.Must(err)
	w.Must(w.WaitRunning(ctx, name, world.NodeB))
	w.In(name, "touch /tmp/first")

	_, err = w.WaitEvent(ctx, "PersistentVolumeClaim", v.Claim, "PodRestartNeeded", "raid0")
	w.Must(err)
	if checks := w.Distort("preflight"); !regexp.MustCompile(`failed +node/` + world.NodeB + ` .*raid0`).MatchString(checks) {
		t.Errorf("preflight says:\n%s", checks)
	}

	warned := w.Attachment(v).Status.LastStageWarning.Time
	_, err = w.StartPod(ctx, v.Pod("second", world.NodeB))
	w.Must(err)
	w.Must(w.Eventually(ctx, "a new pod brings a new warning", func(context.Context) (string, error) {
		if !w.Attachment(v).Status.LastStageWarning.Time.After(warned.Time) {
			return "the warning is of " + warned.String(), nil
		}
		return "", nil
	}))
	w.Must(w.DeletePod(ctx, "second"))

	w.Distort("migrate", "-n", w.Namespace, v.Claim, "--apply", "--wait=false")
	_, err = w.WaitEvent(ctx, "PersistentVolumeClaim", v.Claim, v1alpha1.ReasonRestartRequired)
	w.Must(err)
	if mirrors := w.On(world.NodeB, "dmsetup ls | grep distort-mirror- || true"); mirrors != "" {
		t.Errorf("a mirror was put under the pod: %s", mirrors)
	}
	w.In(name, "test -e /tmp/first") // pod failover has not replaced the pod

	w.Must(w.DeleteSet(ctx, "app"))
	w.On(world.NodeB, "modprobe raid0; pkill -x distort-csi")
	w.Start(world.NodeB, v)
	w.Await(v, "has migrated", flow.Settled)
	misalign(w, v)
	w.Finish(v)
}
