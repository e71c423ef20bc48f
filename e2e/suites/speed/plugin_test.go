package speed

import (
	"fmt"
	"testing"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const pluginProcess = "p=/proc/$(pgrep -x distort-csi); "

// idleRepairPeriod is the seconds from one routine repair of an idle mirror to the next.
const idleRepairPeriod = 182

// pluginShare returns the percent of a processor that the node plugin takes in one idleRepairPeriod. It begins a minute
// after the call, when the repairs that follow a change have ended.
func (r replicated) pluginShare() float64 {
	var from, before, to, after float64
	script := pluginProcess + `sample() { cut -d' ' -f1 /proc/uptime; awk '{print $14 + $15}' $p/stat; }; sleep 60; sample; sleep ` + fmt.Sprint(idleRepairPeriod) + "; sample"
	_, err := fmt.Sscan(r.On(consumerNode, script), &from, &before, &to, &after)
	r.Must(err)
	return (after - before) / (to - from) // a tick is a hundredth of a second
}

func (r replicated) peakMemory() string {
	return r.On(consumerNode, pluginProcess+`awk '/^VmHWM:/ {printf "%d MiB", $2 / 1024}' $p/status`)
}

func TestReplicatedAtRest(t *testing.T) {
	const count = 30
	r := openReplicated(t)
	volumes := r.fillUp(nil, count)
	r.awaitCalm(volumes)
	r.Publish(fmt.Sprintf(`The node plugin at rest

With %d idle volumes of two replicas, the node plugin takes %.1f %% of one emulated processor.
`, count, r.pluginShare()))
	r.Finish(volumes...)
}

func TestReplicatedMemory(t *testing.T) {
	r := openReplicated(t)
	volumes := r.start("partition", "32Mi", numbered(0, 30)...)
	patch := []string{"patch", "volumemirrors", "--type=merge", `--patch={"spec":{"verify":"all"}}`}
	for _, v := range volumes {
		patch = append(patch, v.Mirror.Name)
	}
	r.Kubectl(patch...)
	for _, v := range volumes {
		r.Await(v, "is verified", func(m *v1alpha1.VolumeMirror) bool { return m.Status.Verification != nil })
		if result := v.Mirror.Status.Verification; result.Error != "" || result.DifferentBytes+result.DiscardedBytes > 0 {
			t.Errorf("%s: %+v", v.Name, result)
		}
	}
	r.Publish("The memory of the node plugin\n\nWhile it verifies 30 replicated volumes at once, its resident memory stays within " + r.peakMemory() + ". That includes the program's code.\n")
	r.Finish(volumes...)
}
