package dashboard

import (
	"fmt"
	"os"
	"regexp"
	"strconv"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/browser"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// storeLargeCluster stores 10,000 volumes in one namespace, on 50 storage nodes, each with a running pod.
// Every tenth volume is replicated, and 100 of those are degraded.
func storeLargeCluster(c *cluster) (objects int) {
	const volumes, storageNodes, workers = 10_000, 50, 10
	var all []client.Object
	var drives []*v1alpha1.NVMeDevice
	for i := range storageNodes {
		node := fmt.Sprintf("storage-%02d", i)
		all = append(all, newTarget(node), newComponent("agent", node))
		for j := range 4 {
			drive := newDrive(node, fmt.Sprintf("SN-%02d-%d", i, j), 3800*gib)
			drives = append(drives, drive)
			all = append(all, drive)
		}
	}
	loads := make([][]load, workers)
	for i := range volumes {
		places := []*v1alpha1.NVMeDevice{drives[i%len(drives)]}
		if i%10 == 0 {
			places = append(places, drives[(i+5)%len(drives)])
		}
		v := newVolume(fmt.Sprintf("big/data-%05d", i), 20*gib, places...).usedOn(fmt.Sprint("worker-", i%workers))
		if i%100 == 0 {
			v.mirror.Status.Replicas[1].State = v1alpha1.ReplicaStale
			meta.SetStatusCondition(&v.mirror.Status.Conditions, fails(v1alpha1.ConditionReplicated, v1alpha1.ReasonDegraded, "1 of 2 replicas are current"))
		}
		writes := 10.0
		if i == 7777 {
			writes = 5000
		}
		loads[i%workers] = append(loads[i%workers], v.load(0, writes))
		all = append(all, v.objects()...)
	}
	c.store(all...)
	for i := range workers {
		c.addWorker(fmt.Sprint("worker-", i), loads[i]...)
	}
	return len(all)
}

func TestTenThousandVolumesInABrowser(t *testing.T) {
	c := startCluster(t)
	objects := storeLargeCluster(c)
	began := time.Now()
	d := c.openDashboard()
	d.Await("#summary", "10,000", "100 at risk", "9,900 healthy", "50 of 50 ready")
	t.Logf("%d objects; the page shows them after %s and %d requests to the API server", objects, time.Since(began).Round(time.Second), c.lists.Load())
	listsAtStart := c.lists.Load()

	d.Await("#problems", "Degraded", "big/data-00000", "and 99 more volumes")
	d.Await("#volumes .pager", "1–25 of 10,000")
	d.Await("#nodes .pager", "1–6 of 50")
	d.Await("#summary", "writes/s")
	d.screenshot("large")
	d.Activate("#volumes .pager button:last-child")
	d.Await("#volumes", "26–50 of 10,000", "big/data-02500")
	d.Activate("#problems [data-key=others]")
	d.Await("#volumes .pager", "1–25 of 100")
	d.Activate("#nodes .node h3 button")
	d.Await("#volumes .pager", "1–25 of 200")
	d.Visit(d.origin() + "?sort=iops")
	d.Await("#volumes tbody tr:first-child", "big/data-07777")
	d.Press(browser.Slash)
	d.Type("data-09999")
	d.Await("#volumes tbody tr:only-child", "big/data-09999")

	d.Visit(d.origin())
	d.Await("#volumes .pager", "1–25 of 10,000")
	const answers = `performance.getEntriesByType("resource").filter(r => r.name.includes("/api/view"))`
	d.AwaitTrue(answers + ".length >= 10")
	figure := func(expression string) int {
		value, err := strconv.Atoi(d.Evaluate("Math.round(" + expression + ")"))
		must(t, err)
		return value
	}
	size := figure("Math.max(..." + answers + ".map(r => r.decodedBodySize))")
	milliseconds := figure(answers + ".map(r => r.duration).sort((a, b) => a - b)[5]")
	elements := figure("document.querySelectorAll('*').length")
	lists := c.lists.Load() - listsAtStart
	t.Logf("%d requests of the browser caused %d lists; an answer has %d bytes and takes %d ms; the page has %d elements", len(d.Requests), lists, size, milliseconds, elements)
	if status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", d.process.Pid)); err == nil {
		t.Logf("peak memory of the command: %s", regexp.MustCompile(`VmHWM:\s*(.*)`).FindSubmatch(status)[1])
	}
	if lists > 0 || size > 64<<10 || elements > 3000 {
		t.Error("want no list, at most 64 KiB and at most 3,000 elements")
	}
}
