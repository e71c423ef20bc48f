package replication

import (
	"fmt"
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// writeWithout cuts the link to a replica's node, and has the pod write until that replica is stale.
func writeWithout(w *world.World, v *world.Volume, node string) (heal func()) {
	w.T.Helper()
	heal = w.Cut(v.Node, node)
	w.In(v.Name, writeOne)
	w.Await(v, "has given up "+node, func(m *v1alpha1.VolumeMirror) bool { return on(m, node).State != v1alpha1.ReplicaCurrent })
	return heal
}

// gateOf returns the name of the device that a volume's pod uses.
func gateOf(w *world.World, v *world.Volume) string {
	w.T.Helper()
	return w.On(v.Node, fmt.Sprintf(`grep -hx 'distort-mirror-%s-[^.]*' /sys/block/dm-*/dm/name`, v.Mirror.UID))
}

const countMirrors = "dmsetup ls --target mirror | grep -c distort || true"

// fillSystemDisk leaves no block free in kubelet's directory. Each sync gives back a little that ext4 had set aside.
const fillSystemDisk = `mkdir /var/lib/kubelet/e2e-full; cd /var/lib/kubelet/e2e-full
fallocate -l $(($(df -B1 --output=avail . | tail -1) - 4194304)) most
for n in 1 2 3 4; do dd if=/dev/zero of=rest$n bs=4k 2>/dev/null || true; sync -f .; done
if dd if=/dev/zero of=probe bs=1k count=1 2>/dev/null; then echo the disk is not full; exit 1; fi`

func TestTheHoldersNodeMisbehaves(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-holder")
	w.Provide(suite.Partition)
	v := raw(w, flow.Claim{Name: "disk", Size: "16Mi"}, class(suite.Partition, nil))
	w.Start(world.NodeA, v)
	w.MustHeal(v)
	for _, verb := range []string{"delete", "clear"} {
		w.Part("dmstats "+verb+" while a replica is away", func(w *world.World) {
			heal := writeWithout(w, v, first)
			w.On(world.NodeA, "dmstats "+verb+" --allprograms --allregions "+gateOf(w, v))
			heal()
			w.MustHeal(v)
		})
	}
	w.Part("dmstats clear while the statistics are off", func(w *world.World) {
		heal := writeWithout(w, v, first)
		w.Until("the old mirror is gone", world.NodeA, countMirrors, "0")
		iostats := fmt.Sprintf("/sys/block/$(dmsetup info -c --noheadings -o blkdevname %s)/queue/iostats", gateOf(w, v))
		w.On(world.NodeA, "echo 0 >"+iostats)
		w.In(v.Name, fillDisk)
		w.On(world.NodeA, "dmstats clear --allprograms --allregions "+gateOf(w, v))
		heal()
		w.MustHeal(v)
		w.On(world.NodeA, "echo 1 >"+iostats)
	})
	w.Part("the system disk is full", func(w *world.World) {
		w.On(world.NodeA, fillSystemDisk)
		defer w.On(world.NodeA, "rm -r /var/lib/kubelet/e2e-full")
		heal := writeWithout(w, v, second)
		w.On(world.NodeA, "pkill -9 -x distort-csi")
		heal()
		w.MustHeal(v)
		w.Stop(v)
		w.Await(v, "was stopped in order", func(m *v1alpha1.VolumeMirror) bool { return !m.Status.Open })
	})
	w.Part("it crashes with a write on one replica, and the volume is compared before the next pod", func(w *world.World) {
		w.Start(world.NodeA, v)
		w.MustHeal(v)
		w.On(world.NodeA, "pkill -STOP -x distort-csi") // it would give the other replica up
		heal := suite.Drop(w.T, suite.Guest(w.T, w.Lab, second), "-p", "tcp", "--dport", "4420")
		w.In(v.Name, "("+writeOne+") >/dev/null 2>&1 &")
		w.Until("the write is in flight", world.NodeA, `cat /sys/block/dm-*/inflight | awk '$2 > 0 {n = 1} END {print n + 0}'`, "1")
		w.Must(w.Lab.PowerOff(w.T.Context(), world.NodeA))
		w.Kubectl("delete", "pod", "-n", w.Namespace, v.Name, "--force", "--grace-period=0")
		w.PowerOn(world.NodeA)
		heal()
		w.Await(v, "is detached", func(m *v1alpha1.VolumeMirror) bool { return m.Status.Holder == nil && flow.Replicated(m) })
		w.MustHeal(v)
		w.Start(world.NodeB, v)
		w.MustHeal(v)
	})
	w.Finish(v)
}

func TestAVolumeKeepsItsSectorSize(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-sectors")
	const file = "/var/tmp/e2e-sectors"
	loop := w.On(first, "truncate -s 256M "+file+"; losetup --find --show --sector-size=4096 "+file)
	w.On(second, "truncate -s 256M "+file+"; losetup "+loop+" "+file)
	w.Configure("agent.blockDevices={" + loop + "}")
	w.Claim(identity.LoopSerial(first, file), identity.LoopSerial(second, file))
	v := raw(w, flow.Claim{Name: "disk", Size: "16Mi"}, class(suite.Partition, nil))
	mustHaveLargeSectors := func(when string) {
		w.T.Helper()
		if got := strings.TrimSpace(w.In(v.Name, "blockdev --getss "+flow.DevicePath)); got != "4096" {
			w.T.Errorf("%s, the pod has sectors of %s bytes", when, got)
		}
	}
	w.Start(world.NodeA, v)
	w.MustHeal(v)
	w.In(v.Name, fillDisk)
	mustHaveLargeSectors("at the start")

	heal := writeWithout(w, v, first)
	w.Until("the old mirror is gone", world.NodeA, countMirrors, "0")
	mustHaveLargeSectors("without the 4Kn drive")
	sum := w.In(v.Name, writeOne+"; "+sumDisk)
	heal()
	w.MustHeal(v)
	mustHaveLargeSectors("after the rebuild")

	w.Stop(v)
	heal = w.Cut(world.NodeB, first)
	w.Start(world.NodeB, v)
	mustHaveLargeSectors("after a start without the 4Kn drive")
	if got := w.In(v.Name, sumDisk); got != sum {
		t.Errorf("the next pod reads %s, want %s", got, sum)
	}
	w.In(v.Name, fillDisk)
	heal()
	w.MustHeal(v)

	w.Finish(v)
	for _, node := range []string{world.NodeA, world.NodeB} {
		w.Until("no scratch device is left", node, "losetup --list | grep -c distort-scratch || true", "0")
	}
	for _, node := range []string{first, second} {
		w.On(node, "losetup --detach "+loop+"; rm "+file)
	}
}
