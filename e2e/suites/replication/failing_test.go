package replication

import (
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// A volume of these tests has so many sectors of 512 bytes.
const failingSectors = 16 << 11

// mappingOf returns the device mapper's name for the logical volume of a replica.
func mappingOf(w *world.World, v *world.Volume, node string) string {
	w.T.Helper()
	stored := *v
	if v.Mirror != nil {
		stored.Partition = &v1alpha1.NVMePartition{}
		w.Must(w.Client().Get(w.T.Context(), client.ObjectKey{Namespace: v1alpha1.DefaultNamespace, Name: on(v.Mirror, node).Name}, stored.Partition))
	}
	return w.On(node, "dmsetup info -c --noheadings -o name "+stored.Device())
}

// reload is the end of a pipe that gives a mapping a new table.
func reload(name string) string {
	return " | dmsetup load " + name + "; dmsetup resume --noflush --nolockfs --noudevsync " + name
}

// damage sends some sectors of a replica's logical volume to another target of the device mapper. In that target,
// $at is the place that they had.
func damage(w *world.World, v *world.Volume, node string, from, length int, target string) (repair func()) {
	w.T.Helper()
	name := mappingOf(w, v, node)
	table := w.On(node, "dmsetup table "+name)
	w.On(node, fmt.Sprintf(`modprobe -a dm-flakey dm-delay; set -- %s; from=%d; to=%d; at="$4 $(($5 + from))"; {
[ $from = 0 ] || echo 0 $from linear $4 $5; echo $from $((to - from)) %s; [ $to = $2 ] || echo $to $(($2 - to)) linear $4 $(($5 + to)); }`,
		table, from, from+length, target)+reload(name))
	return func() { w.On(node, "echo "+table+reload(name)) }
}

// hang holds all requests to some sectors of a replica until the repair. They wait in a device below the logical volume,
// as they would in a drive. A new table for the logical volume could not release them: if the agent creates its write
// counters meanwhile, the kernel keeps that volume locked until the requests have ended.
func hang(w *world.World, v *world.Volume, node string, from, length int) (repair func()) {
	w.T.Helper()
	const below = "e2e-hanging"
	at := w.On(node, fmt.Sprintf("set -- $(dmsetup table %s); echo $4 $(($5 + %d))", mappingOf(w, v, node), from))
	w.On(node, fmt.Sprintf("modprobe dm-delay; dmsetup create --noudevsync %s --table '0 %d delay %s 3600000'", below, length, at))
	number := w.On(node, "dmsetup info -c --noheadings -o major,minor "+below)
	restore := damage(w, v, node, from, length, "linear "+number+" 0")
	return func() {
		w.On(node, fmt.Sprintf("echo 0 %d linear %s", length, at)+reload(below))
		restore()
		w.On(node, "dmsetup remove --retry --noudevsync "+below)
	}
}

const (
	failsReads = "flakey $at 0 1 1 error_reads"
	// The commands of a pod with a raw volume.
	fillDisk = "dd if=/dev/urandom of=" + flow.DevicePath + " bs=1M count=6 oflag=direct conv=fsync 2>/dev/null"
	writeOne = "dd if=/dev/urandom of=" + flow.DevicePath + " bs=4k seek=512 count=1 oflag=direct 2>/dev/null"
	sumDisk  = "dd if=" + flow.DevicePath + " bs=1M count=5 iflag=direct 2>/dev/null | md5sum"
)

func givenUp(node, why string) func(*v1alpha1.VolumeMirror) bool {
	return func(m *v1alpha1.VolumeMirror) bool { return strings.Contains(on(m, node).Message, why) }
}

func TestDrivesThatFailSlowly(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-failing")
	w.Provide(suite.LVM)
	volume := func(name string, more map[string]string) *world.Volume {
		return raw(w, flow.Claim{Name: name, Size: "16Mi"}, class(suite.LVM, more))
	}
	one, two := volume("one", map[string]string{"replicas": "1"}), volume("two", nil)
	three := volume("three", map[string]string{"replicas": "3", "node-selector": ""})
	w.Start(world.NodeA, one, two, three)
	w.Part("a bad block is taken from another replica", func(w *world.World) {
		repairs := []func(){damage(w, three, first, 8, 8, failsReads), damage(w, three, second, 16, 8, failsReads)}
		heal := w.Cut(world.NodeA, third)
		w.In(three.Name, fillDisk)
		heal()
		w.Await(three, "has all its replicas", flow.Replicated)
		for _, repair := range repairs {
			repair()
		}
		w.MustHeal(three)
	})
	w.Part("a migration names unreadable data, and goes on when told", func(w *world.World) { skipUnreadable(w, one) })
	w.Part("a drive fails a flush", func(w *world.World) { failFlush(w, two) })
	w.Part("a drive hangs", func(w *world.World) {
		w.On(world.NodeA, "echo the drive hangs >/dev/kmsg")
		repair := hang(w, two, second, 4096, 8)
		w.In(two.Name, writeOne)
		w.Await(two, "has given up "+second, givenUp(second, "it has completed no request"))
		if waited := w.On(world.NodeA, "dmesg | sed -n '/the drive hangs/,$p' | grep 'QID.*timeout' | grep -v 'opcode 0xc ' || true"); waited != "" {
			w.T.Errorf("the failover has waited for the kernel: %s", waited)
		}
		repair()
		w.MustHeal(two)
	})
	w.Part("a drive crawls beyond its first MiB", func(w *world.World) {
		repair := damage(w, two, first, 2048, failingSectors-2048, "delay $at 0 $at 3000")
		w.In(two.Name, "(until [ -e /tmp/stop ]; do "+writeOne+" || touch /tmp/failed; sleep 0.5; done) >/dev/null 2>&1 &")
		w.Await(two, "has given up "+first, givenUp(first, "its requests take"))
		w.Await(two, "does not take it back", givenUp(first, "to read and write a block"))
		repair()
		w.MustHeal(two)
		w.In(two.Name, "touch /tmp/stop; [ ! -e /tmp/failed ]")
	})
	w.Finish(one, two, three)
}

func skipUnreadable(w *world.World, v *world.Volume) {
	w.In(v.Name, fillDisk)
	sum, from := w.In(v.Name, sumDisk), v.Partition.Spec.NodeName
	to := map[string]string{first: second, second: first}[from]
	damage(w, v, from, 5<<11, 8, failsReads)
	w.Distort("migrate", v.Volume, "--to", to, "--apply", "--wait=false")
	w.UntilDistort("No current replica can read 4096 bytes:\nOFFSET   BYTES\n5242880  4096\n", 1, "skip-unreadable", v.Volume)
	const readBad = "dd if=" + flow.DevicePath + " of=/tmp/block bs=4k skip=1280 count=1 iflag=direct 2>&1"
	if got := w.In(v.Name, readBad+" || true"); !strings.Contains(got, "error") {
		w.T.Errorf("the pod's read of the bad block: %s", got)
	}
	w.UntilDistort("Check the filesystem", 1, "skip-unreadable", v.Volume, "--apply")
	w.Await(v, "is on "+to, func(m *v1alpha1.VolumeMirror) bool { return flow.Settled(m) && m.Status.Replicas[0].Node == to })
	if w.In(v.Name, readBad+"; head -c 4096 /dev/zero | cmp - /tmp/block"); w.In(v.Name, sumDisk) != sum {
		w.T.Error("the other data has changed")
	}
}

// failFlush puts the unused end of the replica that serves reads on a simulated SCSI disk, which fails one flush with
// a medium error. The plugin is stopped meanwhile, so that the kernel has time to let the legs diverge.
func failFlush(w *world.World, v *world.Volume) {
	node := v.Mirror.Status.Replicas[0].Node
	const disk = "/sys/bus/pseudo/drivers/scsi_debug/adapter*/host*/target*/*/block/*/dev"
	w.On(node, "modprobe sd_mod; modprobe scsi_debug dev_size_mb=1 delay=0; mountpoint -q /sys/kernel/debug || mount -t debugfs none /sys/kernel/debug")
	w.Until("the SCSI disk is there", node, "cat "+disk+" 2>/dev/null | wc -l", "1")
	repair := damage(w, v, node, failingSectors-8, 8, "linear $(cat "+disk+") 0")
	w.On(node, "echo '2 -1 0x35 0 0 0x2 0x3 0x11 0x0' | tee /sys/kernel/debug/scsi_debug/[0-9]*/error")
	w.On(world.NodeA, "pkill -STOP -x distort-csi")
	w.In(v.Name, "(dd if=/dev/null of="+flow.DevicePath+" conv=fsync && touch /tmp/flushed) >/dev/null 2>&1 &")
	w.Until("the flush has failed", world.NodeA, "dmsetup status --target mirror | grep -c ' DA ' || true", "1")
	sum := w.In(v.Name, writeOne+"; "+writeOne+"; "+sumDisk)
	w.On(world.NodeA, "pkill -CONT -x distort-csi")
	w.Await(v, "has given up "+node, givenUp(node, "has failed a flush"))
	w.In(v.Name, "until [ -e /tmp/flushed ]; do sleep 1; done")
	repair()
	if w.MustHeal(v); w.In(v.Name, sumDisk) != sum {
		w.T.Error("a write after the failed flush is lost")
	}
	w.On(node, "rmmod scsi_debug")
}

// A request that has bypassed the target could not be taken back.
func TestALogicalVolumeHangsBesideItsPod(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-failing")
	w.Provide(suite.LVM)
	v := raw(w, flow.Claim{Name: "beside", Size: "16Mi"}, class(suite.LVM, nil))
	w.Start(second, v)
	w.Await(v, "has all its replicas", flow.Replicated)
	repair := hang(w, v, second, 4096, 8)
	w.In(v.Name, writeOne)
	w.Await(v, "has given up "+second, givenUp(second, "it has completed no request"))
	repair()
	w.MustHeal(v)
	w.Finish(v)
}
