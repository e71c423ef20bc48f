package speed

import (
	"fmt"
	"testing"

	"github.com/distort-io/distort/e2e/internal/lab/install"
	"github.com/distort-io/distort/e2e/internal/measure/figures"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const pluginProcess = "p=/proc/$(pgrep -x distort-csi); "

// pluginShare returns the percent of a processor that the node plugin takes in so many seconds. It begins a minute
// after the call, when the repairs that follow a change have ended.
func (r replicated) pluginShare(seconds int) float64 {
	var from, before, to, after float64
	script := pluginProcess + `sample() { cut -d' ' -f1 /proc/uptime; awk '{print $14 + $15}' $p/stat; }; sleep 60; sample; sleep ` + fmt.Sprint(seconds) + "; sample"
	_, err := fmt.Sscan(r.On(consumerNode, script), &from, &before, &to, &after)
	r.Must(err)
	return (after - before) / (to - from) // a tick is a hundredth of a second
}

func (r replicated) peakMemory() string {
	return r.On(consumerNode, pluginProcess+`awk '/^VmHWM:/ {printf "%d MiB", $2 / 1024}' $p/status`)
}

func TestReplicatedAtRest(t *testing.T) {
	const count = 30
	w, release := open(t), suite.Release(t)
	suite.InstallReleased(t, w.Lab, w.Flow, nil)
	r := w.replicated()
	volumes := r.fillUp(nil, count)
	// Both periods are whole multiples of the pause between two routine repairs.
	released := r.pluginShare(66)
	suite.Upgrade(t, w.Lab, install.Chart{})
	r.Until("the mirrors are taken over", consumerNode, "dmsetup ls | grep -c members || true", fmt.Sprint(count))
	now := r.pluginShare(182)
	r.Publish(fmt.Sprintf(`The node plugin at rest

Its share of one emulated processor, with %d idle volumes of two replicas. A released plugin has the same volumes first.

%s`, count, figures.Table([][]string{
		{"this version", release.Version, "ratio"},
		{fmt.Sprintf("%.1f %%", now), fmt.Sprintf("%.1f %%", released), fmt.Sprintf("%.2f", now/released)},
	})))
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
