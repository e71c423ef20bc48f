package speed

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/install"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/measure/figures"
	"github.com/distort-io/distort/e2e/internal/suite"
)

// queueAndDisk prints the queue and the disk of the namespace with UUID $1.
const queueAndDisk = `disk=$(grep -l "$1" /sys/block/nvme*/uuid | cut -d / -f 4 | grep -v c); echo /dev/$(ls /sys/block/$disk/holders) /dev/$disk`

// withDevices calls use with the devices of a new raw volume on the consumer.
func (w *world) withDevices(claim string, parameters map[string]string, use func(v flow.Bound, queue, disk string)) {
	w.withVolume(flow.Claim{Name: claim, Size: "128Mi", Block: true}, parameters, func() {
		v, err := w.WaitBound(w.t.Context(), claim, time.Now())
		suite.Must(w.t, err)
		var uuid string
		if v.Pooled != nil {
			uuid = v.Pooled.Status.DeviceGUID
		} else {
			uuid = v.Partition.Status.NamespaceUUID
		}
		queue, disk, _ := strings.Cut(w.sh(w.consumer, queueAndDisk, uuid), " ")
		use(v, queue, disk)
	})
}

func TestWhatRidingOutOutagesCosts(t *testing.T) {
	w, ctx := open(t), t.Context()
	w.installFio()
	suite.Upgrade(t, w.lab, install.Chart{Values: []string{"agent.keepWriteCaches=true"}})
	suite.Must(t, w.ClaimDrives(ctx, layout.Drives()))
	removePool := w.declarePool()
	rows := [][]string{{"what", "job", "IOPS without it", "ratio of IOPS", "least and most", "ratio of latency"}}
	measure := func(what string, with, without string, jobs ...job) {
		w.fill([2]string{with, without})
		for _, j := range jobs {
			rows = append(rows, slices.Concat([]string{what, j.title}, w.compare([2]string{with, without}, j).cells()))
		}
	}
	// The two volumes are siblings, and so on different drives.
	pair := func(parameters map[string]string, use func(v flow.Bound, queue, disk, other string)) {
		w.withDevices(name+"-0", parameters, func(_ flow.Bound, other, _ string) {
			w.withDevices(name+"-1", parameters, func(v flow.Bound, queue, disk string) { use(v, queue, disk, other) })
		})
	}
	pair(map[string]string{"transport": "tcp"}, func(v flow.Bound, queue, disk, other string) {
		measure("the queue", queue, disk, reads, writes)
		w.sh(w.storage, `nvme set-feature /dev/$(grep -lw "$1" /sys/class/nvme/*/serial | cut -d / -f 5) -f 6 -v 0`, v.Partition.Spec.ParentDeviceSerialNumber)
		measure("a drive without its write cache", queue, other, writes)
	})
	pair(map[string]string{"transport": "tcp", "target-backend": "zfs"}, func(v flow.Bound, queue, _, other string) {
		w.sh(w.storage, `zfs set sync=always "$1"`, v.Pooled.Status.DatasetPath)
		measure("a zvol with sync=always", queue, other, writes)
	})
	removePool()
	suite.Must(t, w.ReleaseDrives(ctx, layout.Drives()))
	suite.Upgrade(t, w.lab, install.Chart{})
	w.publish(fmt.Sprintf(`The queue and durable writes

Jobs of fio, 4 KiB at random over TCP, in %d turns with and without what lets a pod [ride out an outage](explanation/outages.md).
The queue is compared with the disk below it, and a durable volume with one that keeps its cache. No job flushes.

%s`, turns, figures.Table(rows)))
}
