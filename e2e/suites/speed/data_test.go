package speed

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/measure/figures"
	"github.com/distort-io/distort/e2e/internal/suite"
)

// Scripts for the volume made by hand. They get transport, address and the drive's serial.
const (
	handNQN = "nqn.2026-01.org.example:by-hand"
	inNvmet = `cd /sys/kernel/config/nvmet; s=subsystems/` + handNQN + `; p=ports/900
drive=/dev/$(lsblk -dno NAME,SERIAL | sed -n "s/ *$3 *$//p")
`
	export = inNvmet + `mkdir $s $s/namespaces/1 $p
echo 1 >$s/attr_allow_any_host; echo $drive >$s/namespaces/1/device_path; echo 1 >$s/namespaces/1/enable
echo $1 >$p/addr_trtype; echo ipv4 >$p/addr_adrfam; echo $2 >$p/addr_traddr; echo 4499 >$p/addr_trsvcid
ln -s $PWD/$s $p/subsystems/`
	unexport = inNvmet + `rm $p/$s; rmdir $p $s/namespaces/1 $s; blkdiscard -f -z -o 64M -l 64M $drive`
	connect  = `echo nqn=` + handNQN + `,transport=$1,traddr=$2,trsvcid=4499 >/dev/nvme-fabrics`
	// deviceOf gets the model.
	deviceOf = `timeout 60 sh -c 'until lsblk -dpno NAME,MODEL | grep " $0"; do sleep 1; done' "$1" | cut -d ' ' -f 1`
)

func TestBesideAVolumeMadeByHand(t *testing.T) {
	w, ctx := open(t), t.Context()
	w.installFio()
	node, err := layout.Find(storageNode)
	suite.Must(t, err)

	suite.Must(t, w.ClaimDrives(ctx, node.Drives[:1]))
	rows := [][]string{{"transport", "job", "IOPS by hand", "ratio of IOPS", "least and most", "ratio of latency"}}
	for _, transport := range []string{"tcp", "rdma"} {
		w.withVolume(flow.Claim{Name: name, Size: "128Mi", Block: true}, map[string]string{"transport": transport}, func() {
			args := []string{transport, node.Address(), node.Drives[1]}
			w.sh(w.storage, export, args...)
			w.sh(w.consumer, connect, args...)
			devices := [2]string{w.sh(w.consumer, deviceOf, "DISTORT"), w.sh(w.consumer, deviceOf, "Linux")}
			w.fill(devices)
			for _, j := range []job{reads, writes} {
				c := w.compare(devices, j)
				rows = append(rows, slices.Concat([]string{transport, j.title}, c.cells()))
			}
			w.sh(w.consumer, "nvme disconnect -n "+handNQN)
			w.sh(w.storage, unexport, args...)
		})
	}
	suite.Must(t, w.ReleaseDrives(ctx, node.Drives[:1]))
	w.publish(fmt.Sprintf(`Beside a volume made by hand

The same job of fio, 4 KiB at random, on a volume of the kernel target and on a drive that
is exported by writes to configfs and connected by one to /dev/nvme-fabrics. They take
%d turns; a ratio is the median of those of the turns.

%s`, turns, figures.Table(rows)))
}

func TestLVMBesideAPartition(t *testing.T) {
	w, ctx := open(t), t.Context()
	w.installFio()
	suite.Must(t, w.ClaimDrives(ctx, layout.Drives()))
	withDevice := func(manager string, use func(device string)) {
		claim := flow.Claim{Name: name + "-" + manager, Size: "1536Mi", Block: true}
		w.withVolume(claim, map[string]string{"transport": "tcp", "volume-manager": manager}, func() {
			bound, err := w.WaitBound(ctx, claim.Name, time.Now())
			suite.Must(t, err)
			use("/dev/" + w.sh(w.consumer, `grep -l "$1" /sys/block/nvme*/uuid | cut -d / -f 4 | grep -v c`, bound.Partition.Status.NamespaceUUID))
		})
	}
	rows := [][]string{{"volume manager", "job", "IOPS of the partition", "ratio of IOPS", "least and most", "ratio of latency"}}
	withDevice("partition", func(partition string) {
		measure := func(manager string, jobs ...job) {
			withDevice(manager, func(device string) {
				devices := [2]string{device, partition}
				w.fill(devices)
				for _, j := range jobs {
					rows = append(rows, slices.Concat([]string{manager, j.title}, w.compare(devices, j).cells()))
				}
			})
		}
		measure("lvm", reads, writes)
		measure("lvm-thin", reads, writes, job{title: "first writes, 16 at a time", pattern: "write:60k", depth: "16", fresh: true})
	})
	suite.Must(t, w.ReleaseDrives(ctx, layout.Drives()))
	w.publish(fmt.Sprintf(`LVM beside a partition

The same jobs over TCP, in %d turns with a partition. Each of the
first writes puts 4 KiB into a block of 64 KiB that the thin pool must allocate and zero.

%s`, turns, figures.Table(rows)))
}
