package hardware

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

// takeEveryDisk is what drivers for SANs ask for. The fast lab has no dm-service-time, hence the selector.
const takeEveryDisk = `mkdir -p /etc/multipath/conf.d /run/multipath; modprobe -a dm-multipath dm-round-robin
printf 'defaults {\n user_friendly_names yes\n find_multipaths no\n path_selector "round-robin 0"\n}\n' >/etc/multipath.conf`

// mappedDisks prints how many disks multipathd has.
const mappedDisks = `for d in /sys/block/dm-*; do if grep -qs ^mpath- $d/dm/uuid; then ls $d/slaves; fi; done | wc -l`

// startMultipathd configures the daemon of a guest of the full lab, and starts one in a guest of the fast lab.
func startMultipathd(w *world.World, node string) (stop func()) {
	w.T.Helper()
	const forget = "multipath -F; multipath -W; rm -r /etc/multipath.conf /etc/multipath/conf.d"
	w.On(node, takeEveryDisk)
	if w.On(node, "cat /proc/1/comm") == "systemd" {
		w.On(node, "multipathd reconfigure")
		return func() { w.On(node, forget+"; multipathd reconfigure") }
	}
	w.Unpack(prepare.StepMultipath, node, "/")
	w.On(node, "udevadm control --reload; setsid -f multipathd -d -s </dev/null >/run/multipathd.log 2>&1")
	w.Until("multipathd answers", node, "multipathd show daemon | grep -c idle || true", "1")
	return func() {
		w.On(node, "multipathd shutdown; "+forget)
		w.On(node, "cd /lib/udev/rules.d; rm *-multipath.rules *-dm-mpath.rules *-dm-parts.rules *-kpartx.rules *-del-part-nodes.rules; udevadm control --reload")
	}
}

type finding struct{ Result, Object, Check, Message, Fix string }

// awaitMultipathFindings waits until preflight has this many findings about multipathd.
func awaitMultipathFindings(w *world.World, want int) []finding {
	w.T.Helper()
	var found []finding
	w.Must(w.Eventually(w.T.Context(), "preflight has examined multipathd", func(context.Context) (string, error) {
		var report struct{ Findings []finding }
		out := w.Distort("preflight", "-o", "json")
		err := json.NewDecoder(strings.NewReader(out)).Decode(&report)
		found = slices.DeleteFunc(report.Findings, func(f finding) bool { return f.Check != "multipathd" })
		if len(found) != want {
			return w.Distort("discover"), err
		}
		return "", err
	}))
	return found
}

func TestMultipathdIsNamedWithABlacklistThatWorks(t *testing.T) {
	w, drives := world.Open(t, "e2e-multipathd"), layout.Drives()
	w.Provide(suite.Partition)
	old := w.Create(suite.Partition, "old", "tcp", "ext4", "32Mi")
	w.Start(world.NodeA, old)
	stop := startMultipathd(w, world.Storage)
	awaitState(w, drives[0], "Unusable", "is in use")
	w.Write(old)
	for _, serial := range drives {
		awaitState(w, serial, "Unusable", "is in use")
	}
	if out := w.Distort("discover"); strings.Count(out, `devnode "^nvme"`) != len(drives) || !strings.Contains(out, "multipathd") {
		t.Fatalf("discover does not name multipathd and its blacklist for each drive:\n%s", out)
	}

	f := awaitMultipathFindings(w, 1)[0]
	t.Logf("%+v", f)
	_, command, found := strings.Cut(f.Fix, "run on the node: ")
	if f.Result != "failed" || f.Object != "node/"+world.Storage || !found {
		t.Fatalf("preflight has %+v", f)
	}
	w.On(world.Storage, command)
	// The advice says to repeat this, since multipathd keeps a map that is open at that moment.
	w.Until("multipathd has released the drives", world.Storage, "udevadm settle; multipathd reconfigure >/dev/null; "+mappedDisks, "0")
	w.On(world.Storage, "udevadm trigger --action=add --subsystem-match=block; udevadm settle; multipath")
	w.Until("multipathd does not take them again", world.Storage, mappedDisks, "0")
	awaitMultipathFindings(w, 0)
	awaitState(w, drives[0], "Claimed", "")

	// The daemon of a pod's node has no such blacklist, and must leave volumes alone all the same.
	stopAtPod := startMultipathd(w, world.NodeB)
	next := w.Create(suite.Partition, "new", "tcp", "", "32Mi")
	w.Start(world.NodeB, next)
	if paths := w.On(world.NodeB, "udevadm settle; multipath; multipathd show paths"); strings.Contains(paths, "nvme") {
		t.Errorf("multipathd of the pod's node has a path of a volume:\n%s", paths)
	}
	w.Stop(old)
	w.Start(world.NodeA, old)
	w.Write(old)
	stopAtPod()
	stop()
	w.Finish(old, next)
}
