package kubelet

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

// rate returns how many direct requests of a kind the volume's pod completes in a second.
// An unprivileged pod may not invalidate the cache of a device, and fio would warn of that in its report.
func rate(w *world.World, v *world.Volume, kind string) float64 {
	w.T.Helper()
	var report struct {
		Jobs []struct{ Read, Write struct{ IOPS float64 } }
	}
	out := w.In(v.Name, "fio --name=load --filename="+flow.DevicePath+" --size=8m --direct=1 --invalidate=0 --thread --output-format=json"+
		" --bs=4k --ioengine=libaio --iodepth=4 --time_based --ramp_time=2 --runtime=10 --rw="+kind)
	w.Must(json.Unmarshal([]byte(out), &report))
	got := report.Jobs[0].Read.IOPS + report.Jobs[0].Write.IOPS
	w.T.Logf("%s: %.1f requests per second", kind, got)
	return got
}

// kubepods.slice belongs to systemd, which writes its settings again at a reload.
func TestLimitsHoldUnderSystemd(t *testing.T) {
	const limit, tolerated = 5, 1.3 * 5
	w := open(t)
	class := suite.Partition.Class("tcp", "")
	class["r-ios-per-sec"] = "5"
	v := w.Bound(w.Request(flow.Claim{Name: "limited", Size: "32Mi", Block: true}, class))
	w.Start(world.NodeA, v)
	w.Until("kubepods.slice has the limit", world.NodeA, "grep -c 'riops=5 ' /sys/fs/cgroup/kubepods.slice/io.max || true", "1")
	if cgroup := w.On(world.NodeA, "cat /proc/$(pgrep -xf 'sleep 2147483647')/cgroup"); !strings.HasPrefix(cgroup, "0::/kubepods.slice/kubepods-burstable.slice/") {
		t.Fatalf("the pod is in the cgroup %s", cgroup)
	}
	mustBeLimited := func(when string) {
		if got := rate(w, v, "randread"); got == 0 || got > tolerated {
			t.Errorf("%s the pod reads %.1f times a second, with a limit of %d", when, got, limit)
		}
	}
	mustBeLimited("at first")
	if got := rate(w, v, "randwrite"); got <= tolerated {
		t.Errorf("the pod writes only %.1f times a second without a limit, so the rate of its reads proves nothing", got)
	}

	w.On(world.NodeA, "systemctl daemon-reload")
	mustBeLimited("after a reload of systemd")
	w.Finish(v)
}
