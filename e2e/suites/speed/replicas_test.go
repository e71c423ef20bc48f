package speed

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/measure/figures"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// replicated is a lab in which two storage nodes have given their first drive.
type replicated struct {
	bench
	stores [2]layout.Node
}

func openReplicated(t *testing.T) replicated {
	r := replicated{bench: open(t), stores: [2]layout.Node{layout.Nodes()[0], layout.SecondStorage()}}
	r.Claim(r.stores[0].Drives[0], r.stores[1].Drives[0])
	return r
}

// keepAlive is the kernel's default, in seconds.
const keepAlive = 5

// start creates raw volumes with two replicas, and gives each a pod.
func (r replicated) start(manager, size string, claims ...string) (volumes []*world.Volume) {
	class := map[string]string{"transport": "tcp", "replicas": "2", "volume-manager": manager, "authentication": "off"}
	for _, claim := range claims {
		v := r.Bound(r.Request(flow.Claim{Name: claim, Size: size, Block: true}, class))
		pod := v.Pod(v.Name, consumerNode)
		pod.CPU = "1m"
		r.Must(r.CreatePod(r.T.Context(), pod))
		volumes = append(volumes, v)
	}
	for _, v := range volumes {
		r.Must(r.WaitRunning(r.T.Context(), v.Name, consumerNode))
	}
	r.awaitReplicas(volumes)
	return volumes
}

func (r replicated) awaitReplicas(volumes []*world.Volume) {
	for _, v := range volumes {
		r.Await(v, "has all its replicas", flow.Replicated)
	}
}

// mirrors lists the devices of all replicated volumes on the consumer.
func (r replicated) mirrors() []string {
	return strings.Fields(r.On(consumerNode, `grep -lx 'distort-mirror-[^.]*' /sys/block/dm-*/dm/name | sed 's|/sys/block|/dev|; s|/dm/name||'`))
}

// pause drops the packets of a storage node, and writes one block to each device at once. It returns how many seconds
// the last write took.
func (r replicated) pause(devices []string) float64 {
	rule := "INPUT -s " + r.stores[1].Address() + " -j DROP"
	var from, to float64
	_, err := fmt.Sscan(r.On(consumerNode, `iptables -w -I `+rule+`; read from _ </proc/uptime
for d in `+strings.Join(devices, " ")+`; do busybox dd if=/dev/urandom of=$d bs=4k seek=512 count=1 oflag=direct conv=notrunc 2>/dev/null & pids="$pids $!"; done
for pid in $pids; do wait $pid; done; read to _ </proc/uptime; iptables -w -D `+rule+`; echo $from $to`), &from, &to)
	r.Must(err)
	return to - from
}

func TestReplicatedFailover(t *testing.T) {
	r := openReplicated(t)
	rows := [][]string{{"volumes", "failovers", "pause", "least and most"}}
	var volumes []*world.Volume
	for _, c := range []struct{ volumes, failovers int }{{1, 5}, {30, 1}} {
		var claims []string
		for i := len(volumes); i < c.volumes; i++ {
			claims = append(claims, fmt.Sprint(name, "-", i))
		}
		volumes = append(volumes, r.start("partition", "4Mi", claims...)...)
		var pauses []float64
		for range c.failovers {
			r.awaitReplicas(volumes)
			pauses = append(pauses, r.pause(r.mirrors()))
		}
		rows = append(rows, []string{fmt.Sprint(c.volumes), fmt.Sprint(c.failovers), seconds(pauses), spread(pauses)})
		t.Log(rows[len(rows)-1])
	}
	r.Finish(volumes...)
	r.publish(fmt.Sprintf(`The pause of a failover

The node of the pods drops all packets of one storage node, and then writes a block to each volume. The pause ends with the
last write. The keep-alive is the default of %d s, and the node has one emulated processor.

%s`, keepAlive, figures.Table(rows)))
}

func TestReplicatedRebuilds(t *testing.T) {
	r := openReplicated(t)
	r.installFio()
	for _, node := range r.stores {
		r.Must(r.Overcommit(t.Context(), node.Drives[0], 900))
	}
	rows := [][]string{{"the replica", "data", "read from it", "written to it", "time", "ratio"}}
	var full float64
	for _, c := range []struct{ size, stride string }{{"256Mi", "0"}, {"1Ti", "63g"}} {
		v := r.start("lvm-thin", c.size, name)[0]
		r.fio("--name=fill --filename="+r.mirrors()[0], "--offset=0 --size=100% --rw=write --bs=1m --iodepth=4 --io_size=256m --zonemode=strided --zonesize=16m --zoneskip="+c.stride)
		old := v.Mirror.Status.Replicas[1]
		r.DeleteReplica(v, old)
		r.Await(v, "rebuilds a new replica", func(m *v1alpha1.VolumeMirror) bool {
			return m.Status.Replica(old.Name) == nil && len(m.Status.In(v1alpha1.ReplicaSyncing)) > 0
		})
		began := time.Now()
		r.Await(v, "has all its replicas", flow.Replicated)
		took := time.Since(began).Seconds()
		full = cmp.Or(full, took)
		read, written := r.Transferred(consumerNode, v.Mirror.Status.Replicas[1])
		rows = append(rows, []string{"is new, of " + c.size, mib(256 << 20), mib(read), mib(written), fmt.Sprintf("%.0f s", took), fmt.Sprintf("%.2f", took/full)})
		r.Remove(v)
	}

	const changed = 20
	v := r.start("lvm-thin", "1Gi", name)[0]
	heal := r.Cut(consumerNode, v.Mirror.Status.Replicas[1].Node)
	r.In(v.Name, fmt.Sprintf("dd if=/dev/urandom of=%s bs=1M seek=100 count=%d oflag=direct 2>/dev/null", flow.DevicePath, changed))
	heal()
	r.Await(v, "has all its replicas", flow.Replicated)
	read, written := r.Transferred(consumerNode, v.Mirror.Status.Replicas[1])
	rows = append(rows, []string{"returns, of 1Gi", mib(changed<<20) + " changed", mib(read), mib(written), "", ""})
	r.Finish(v)
	r.publish(`Rebuilds

Volumes of lvm-thin with two replicas, one rebuild each. The data of a new replica is in 16 pieces, spread over the volume.

` + figures.Table(rows))
}

func mib(bytes int64) string { return fmt.Sprintf("%d MiB", bytes>>20) }
