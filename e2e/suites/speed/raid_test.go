package speed

import (
	"fmt"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/measure/figures"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Scripts for a leg of the array. They get transport, address and the drive's serial.
const (
	inNvmet = `cd /sys/kernel/config/nvmet; s=subsystems/` + handNQN + `; p=ports/900
drive=/dev/$(lsblk -dno NAME,SERIAL | sed -n "s/ *$3 *$//p")
`
	export = inNvmet + `mkdir $s $s/namespaces/1 $p
echo 1 >$s/attr_allow_any_host; echo $drive >$s/namespaces/1/device_path; echo 1 >$s/namespaces/1/enable
echo $1 >$p/addr_trtype; echo ipv4 >$p/addr_adrfam; echo $2 >$p/addr_traddr; echo 4499 >$p/addr_trsvcid
ln -s $PWD/$s $p/subsystems/`
	unexport = inNvmet + `rm $p/$s; rmdir $p $s/namespaces/1 $s; blkdiscard -f -z -o 64M -l 64M $drive`
	connect  = `echo nqn=` + handNQN + `,transport=$1,traddr=$2,trsvcid=4499 >/dev/nvme-fabrics`
)

// withRAID calls use with an md RAID 1 over the second drives of both nodes, which are exported by hand.
func (r replicated) withRAID(use func(device string)) {
	each := func(script string, on func(layout.Node) string) {
		for _, node := range r.stores {
			r.On(on(node), fmt.Sprintf("set -- tcp %s %s; %s", node.Address(), node.Drives[1], strings.ReplaceAll(script, handNQN, handNQN+"-"+node.Name)))
		}
	}
	store, consumer := func(n layout.Node) string { return n.Name }, func(layout.Node) string { return consumerNode }
	each(export, store)
	each(connect, consumer)
	const disks = `lsblk -dpno NAME,MODEL | awk '$2 == "Linux" {print $1}'`
	r.Until("both disks are there", consumerNode, disks+" | wc -l", "2")
	r.On(consumerNode, "modprobe raid1; mdadm --build /dev/md9 --level=1 --raid-devices=2 --assume-clean $("+disks+")")
	use("/dev/md9")
	r.On(consumerNode, "udevadm settle; mdadm --stop /dev/md9")
	each("nvme disconnect -n "+handNQN, consumer)
	each(unexport, store)
}

// versions has the resourceVersions of the objects of all volumes.
func (r replicated) versions() map[types.UID]string {
	all := map[types.UID]string{}
	for _, kind := range []string{"VolumeMirror", "NVMePartition", "NVMeVolumeAttachment"} {
		list := &metav1.PartialObjectMetadataList{}
		list.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(kind + "List"))
		r.Must(r.Client().List(r.T.Context(), list))
		for _, o := range list.Items {
			all[o.UID] = o.ResourceVersion
		}
	}
	return all
}

func TestReplicatedBesideRAID(t *testing.T) {
	r := openReplicated(t)
	r.Configure("agent.keepWriteCaches=true") // as the drives do that are exported by hand
	volumes := r.start("partition", "128Mi", name)
	rows := [][]string{{"request", "DISTORT", "md", "ratio", "md against itself"}}
	r.awaitCalm(volumes)
	guests := []string{consumerNode, r.stores[0].Name, r.stores[1].Name}
	r.withRAID(func(raid string) {
		ours, before := r.mirrors()[0], r.versions()
		r.On(consumerNode, "head -c 4M /dev/urandom >/run/data; udevadm settle; udevadm control --stop-exec-queue")
		for _, job := range [][2]string{{writes, "seek=16k if=/run/data oflag=direct conv=nocreat of="}, {reads, "skip=16k of=/dev/null iflag=direct if="}} {
			rows = append(rows, append([]string{job[0]}, r.request(guests, job[1]+ours).comparison(r.request(guests, job[1]+raid), thousand)...))
		}
		r.On(consumerNode, "udevadm control --start-exec-queue")
		for uid, version := range r.versions() {
			if before[uid] != version {
				t.Logf("object %s was written during the measurement", uid)
			}
		}
	})
	r.Finish(volumes...)
	r.Publish(fmt.Sprintf(`Two replicas beside md RAID 1

Thousands of instructions on all three nodes for one direct request of 4 KiB over TCP, as the lowest of %d turns of %d. The md array
has no bitmap, and its legs are drives of the same two storage nodes, exported by hand.

%s`, jobTurns, requests, figures.Table(rows)))
}
