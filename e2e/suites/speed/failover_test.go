package speed

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/measure/figures"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

// keepAlive is the kernel's default, in seconds.
const keepAlive = 5

// pause drops the packets of a storage node, and writes one block to each device at once. It returns how many seconds
// the last write took. heal lets the packets pass again.
func (r replicated) pause(devices []string) (_ float64, heal func()) {
	rule := "INPUT -s " + r.stores[1].Address() + " -j DROP"
	var from, to float64
	_, err := fmt.Sscan(r.On(consumerNode, `iptables -w -I `+rule+`; read from _ </proc/uptime
for d in `+strings.Join(devices, " ")+`; do dd if=/dev/urandom of=$d bs=4k seek=512 count=1 oflag=direct conv=notrunc 2>/dev/null & pids="$pids $!"; done
for pid in $pids; do wait $pid; done; read to _ </proc/uptime; echo $from $to`), &from, &to)
	r.Must(err)
	return to - from, func() { r.On(consumerNode, "iptables -w -D "+rule) }
}

func TestReplicatedFailover(t *testing.T) {
	const failovers, mostRatio = 3, 3
	r := openReplicated(t)
	rows := [][]string{{"volumes", "pause", "least and most", "ratio"}}
	var volumes []*world.Volume
	var single, ratio float64
	for _, count := range []int{1, 30} {
		volumes = r.fillUp(volumes, count)
		var pauses []float64
		for range failovers {
			r.awaitCalm(volumes)
			pause, heal := r.pause(r.mirrors())
			pauses = append(pauses, pause)
			heal()
		}
		single = cmp.Or(single, median(pauses))
		ratio = median(pauses) / single
		rows = append(rows, []string{fmt.Sprint(count), seconds(pauses), spread(pauses), fmt.Sprintf("%.2f", ratio)})
	}
	r.Publish(fmt.Sprintf(`The pause of a failover

The node of the pods drops all packets of one storage node, and then writes a block to each volume. The pause ends with the
last write, and is the median of %d failovers. The keep-alive is the default of %d s, and the node has one emulated processor.

%s`, failovers, keepAlive, figures.Table(rows)))
	if r.Finish(volumes...); ratio > mostRatio {
		t.Errorf("a full node pauses %.1f times as long as one volume", ratio)
	}
}

func TestReplicatedCostOfAFailover(t *testing.T) {
	r := openReplicated(t)
	rows := [][]string{{"volumes", "the plugin", "ratio", "the whole node", "ratio", "pause"}}
	var volumes []*world.Volume
	var firstPlugin, firstNode float64
	for _, count := range []int{6, 60} {
		volumes = r.fillUp(volumes, count)
		r.awaitCalm(volumes)
		devices := r.mirrors()
		before, err := r.Lab.Instructions(consumerNode)
		r.Must(err)
		pause, heal := r.pause(devices)
		r.On(consumerNode, `timeout 600 sh -c 'while dmsetup ls | grep -q members; do sleep 1; done'; udevadm settle --timeout 600`)
		after, err := r.Lab.Instructions(consumerNode)
		r.Must(err)
		heal()
		plugin, node := float64(after.Go-before.Go)/million/float64(count), float64(after.All-before.All)/million/float64(count)
		firstPlugin, firstNode = cmp.Or(firstPlugin, plugin), cmp.Or(firstNode, node)
		rows = append(rows, strings.Split(fmt.Sprintf("%d|%.1f|%.2f|%.1f|%.2f|%.1f s", count, plugin, plugin/firstPlugin, node, node/firstNode, pause), "|"))
	}
	r.Publish(`The cost of a failover

Millions of instructions for each volume, from the loss of a storage node until the old mirrors are removed. Those of the plugin
leave out its system calls. Those of the node include them, and udev and the writers.

` + figures.Table(rows))
	r.Finish(volumes...)
}
