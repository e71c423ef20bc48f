package deadnode

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const (
	fullMiB = 100
	// writeMiB keeps writing to one MiB of the volume, and leaves its error in /tmp/failed.
	writeMiB = `(while dd if=/dev/urandom of=` + flow.DevicePath + ` bs=64k count=1 seek=$((%d * 16 + RANDOM %% 16)) oflag=direct 2>/tmp/dd; do sleep 1; done; mv /tmp/dd /tmp/failed) >/dev/null 2>&1 &`
)

// mustReadLittle waits for the rebuild of a replica that was made stale after a time, and checks what it has read.
func mustReadLittle(w *world.World, v *world.Volume, since time.Time) (written int64) {
	w.T.Helper()
	rebuilt := func(r v1alpha1.Replica) bool { return r.Since.After(since) }
	w.Await(v, "has rebuilt a replica", func(m *v1alpha1.VolumeMirror) bool {
		return flow.Replicated(m) && slices.ContainsFunc(m.Status.Replicas, rebuilt)
	})
	read, written := w.Transferred(v.Node, v.Mirror.Status.Replicas[slices.IndexFunc(v.Mirror.Status.Replicas, rebuilt)])
	if w.T.Logf("%s: %.1f of %d MiB were read, and %d KiB written", v.Claim, float64(read)/(1<<20), fullMiB, written>>10); read >= fullMiB<<20/10 {
		w.T.Error("that is a tenth or more")
	}
	return written
}

func TestOnlyRecentWritesAreCompared(t *testing.T) {
	w, ctx := world.OpenForReplicas(t, "e2e-compare"), t.Context()
	var volumes []*world.Volume
	for _, b := range w.Backends(func(b suite.Backend) bool { return b.Block && !b.Is(suite.SPDK) }) {
		w.Provide(b)
		volumes = append(volumes, w.Bound(w.Request(flow.Claim{Name: b.Name, Size: fmt.Sprint(fullMiB, "Mi"), Block: true}, class(b, "", first, second))))
	}
	w.Start(world.NodeA, volumes...)
	for _, v := range volumes {
		w.In(v.Name, fmt.Sprintf("dd if=/dev/urandom of=/tmp/mib bs=1M count=1; cat $(yes /tmp/mib | head -%d) | dd of=%s bs=1M iflag=fullblock oflag=direct conv=fsync; ", fullMiB, flow.DevicePath)+fmt.Sprintf(writeMiB, 40))
	}
	for _, v := range volumes {
		until(w, v.Claim+" has a checkpoint from after it was filled", func() string {
			w.Await(v, "has a checkpoint", func(m *v1alpha1.VolumeMirror) bool { return m.Status.Checkpoint != nil })
			return w.On(first, `for d in $(cat /sys/block/dm-*/dm/name); do for r in $(dmsetup message $d 0 @stats_list | grep `+v.Mirror.Status.Checkpoint.ID+` | cut -d: -f1); do
dmsetup message $d 0 @stats_print $r; done; done | awk '$6 > 0 {n++} END {if (n > 6) print n " areas were written since"}'; sleep 3`)
		})
	}

	w.Part("the holder crashes with a write on only one replica", func(w *world.World) {
		w.On(world.NodeA, "pkill -STOP -x distort-csi") // it would give that replica up
		heal := suite.Drop(w.T, suite.Guest(w.T, w.Lab, first), "-p", "tcp", "--dport", "4420")
		for _, v := range volumes {
			w.In(v.Name, "test ! -e /tmp/failed; "+fmt.Sprintf(writeMiB, 70)+" sleep 2")
		}
		since, powerOn := time.Now(), cutPower(w, world.NodeA)
		heal()
		powerOn()
		for _, v := range volumes {
			if w.Must(w.WaitRestarted(ctx, v.Name)); mustReadLittle(w, v, since) == 0 {
				w.T.Errorf("the replicas of %s did not differ", v.Claim)
			}
		}
	})

	w.Part("a holder that stores a replica reboots in order", func(w *world.World) {
		w.Stop(volumes...)
		w.Start(second, volumes...)
		for _, v := range volumes {
			w.In(v.Name, "trap '' TERM; "+fmt.Sprintf(writeMiB, 20))
			// Emulated nodes can be too slow for the checkpoint of the shutdown. This one is used then.
			w.Await(v, "has a checkpoint", func(m *v1alpha1.VolumeMirror) bool { return m.Status.Checkpoint != nil })
		}
		since := time.Now()
		reboot(w, second)
		for _, v := range volumes {
			w.Must(w.WaitRestarted(ctx, v.Name))
			mustReadLittle(w, v, since)
		}
	})

	w.Part("it stops its pods first, and goes down before it is fenced", func(w *world.World) {
		w.On(second, "pkill -STOP -x distort-agent")
		for _, v := range volumes {
			w.Must(w.DeletePod(ctx, v.Name))
			// Kubernetes would wait six minutes for a node that has not yet reported the volume as unused.
			w.Await(v, "is closed, and being detached", func(m *v1alpha1.VolumeMirror) bool {
				return !m.Status.Open && (m.Status.Holder == nil || m.Status.Holder.Releasing)
			})
		}
		powerOn := cutPower(w, second)
		w.Start(world.NodeA, volumes...)
		for _, v := range volumes {
			w.In(v.Name, "dd if=/dev/urandom of="+flow.DevicePath+" bs=64k count=1 seek=500 oflag=direct")
		}
		since := time.Now()
		powerOn()
		for _, v := range volumes {
			if mustReadLittle(w, v, since) == 0 {
				w.T.Errorf("the replica of %s did not get the write", v.Claim)
			}
		}
	})
	w.MustHeal(volumes...)
	w.Finish(volumes...)
}
