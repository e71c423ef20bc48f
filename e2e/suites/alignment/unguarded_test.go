package alignment

import (
	"context"
	"regexp"
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestANodeWithoutTheModuleKeepsItsPodsAndSaysSo(t *testing.T) {
	w, ctx := world.OpenForReplicas(t, "e2e-no-raid0"), t.Context()
	if !w.NeedsGuard(world.NodeB) {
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
	w.MustSurviveMisalignedBuffers(v)
	w.Finish(v)
}
