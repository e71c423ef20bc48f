package speed

import (
	"cmp"
	"fmt"
	"testing"
	"time"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/measure/figures"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// replace deletes a replica, and returns for how many seconds the new one is Syncing.
func (r replicated) replace(v *world.Volume) float64 {
	old := v.Mirror.Status.Replicas[1]
	r.DeleteReplica(v, old)
	r.Await(v, "rebuilds a new replica", func(m *v1alpha1.VolumeMirror) bool {
		return m.Status.Replica(old.Name) == nil && len(m.Status.In(v1alpha1.ReplicaSyncing)) > 0
	})
	began := time.Now()
	r.Await(v, "has all its replicas", flow.Replicated)
	return time.Since(began).Seconds()
}

func TestReplicatedFilling(t *testing.T) {
	const size, fills = 1024, 3
	r := openReplicated(t)
	r.installFio()
	v := r.start("partition", fmt.Sprint(size, "Mi"), name)[0]
	r.fio("--name=fill --filename="+r.mirrors()[0], "--size=100% --rw=write --bs=1m --iodepth=4")
	namespace := func(replica int) string {
		uuid := identity.NamespaceUUID(string(v.Mirror.Status.Replicas[replica].UID))
		return "/dev/" + r.On(consumerNode, "grep -l "+uuid+" /sys/class/nvme-subsystem/*/nvme*n1/uuid | cut -d/ -f6")
	}
	var ours, byHand, ratios []float64
	for turn := range fills {
		ours = append(ours, size/r.replace(v))
		dd := "dd bs=1M iflag=direct oflag=direct conv=fsync,nocreat if=" + namespace(0) + " of=" + namespace(1)
		if turn == 0 && r.Compare(v) > 0 {
			t.Fatal("the new replica differs")
		}
		r.On(consumerNode, "blkdiscard --force "+namespace(1)) // the lab's drives are slower where they have no data yet
		began := time.Now()
		r.On(consumerNode, dd)
		byHand = append(byHand, size/time.Since(began).Seconds())
		ratios = append(ratios, ours[turn]/byHand[turn])
	}
	r.Publish(fmt.Sprintf(`Filling a new replica

A full partition of %d MiB gets a new replica, timed from Syncing to Current. That replica is then discarded, and dd copies between the
same two exports with direct requests of 1 MiB. The speeds are the medians of %d turns. Each turn also gives a ratio of the two speeds.
The table has the median of those ratios, which can differ from the ratio of the medians, and the least and the most of them.

%s`, size, fills, figures.Table([][]string{
		{"DISTORT", "dd", "ratio", "least and most"},
		{fmt.Sprintf("%.0f MiB/s", median(ours)), fmt.Sprintf("%.0f MiB/s", median(byHand)), fmt.Sprintf("%.2f", median(ratios)), spread(ratios)},
	})))
	r.Finish(v)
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
		r.fio("--name=fill --filename="+r.mirrors()[0], "--size=100% --rw=write --bs=1m --iodepth=4 --io_size=256m --zonemode=strided --zonesize=16m --zoneskip="+c.stride)
		took := r.replace(v)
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
	r.Publish(`Rebuilds

Volumes of lvm-thin with two replicas, one rebuild each. The data of a new replica is in 16 pieces, spread over the volume.

` + figures.Table(rows))
}

func mib(bytes int64) string { return fmt.Sprintf("%d MiB", bytes>>20) }
