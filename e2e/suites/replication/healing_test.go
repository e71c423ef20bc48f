package replication

import (
	"fmt"
	"strconv"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestHealing(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-healing")
	b := w.Backends(world.OnDrive)[0]
	w.Provide(b)
	ctx := t.Context()
	w.Part("a replica that returns gets what changed", func(w *world.World) {
		v := raw(w, flow.Claim{Name: "raw", Size: "128Mi"}, class(b, nil))
		w.Start(world.NodeA, v)
		const changed = 3
		heal := w.Cut(world.NodeA, second)
		w.In(v.Name, "for mib in 0 50 100; do dd if=/dev/urandom of="+flow.DevicePath+" bs=1M seek=$mib count=1 oflag=direct conv=fsync 2>/dev/null; done")
		// The counters of writes are in the kernel.
		w.On(world.NodeA, "pkill -9 -x distort-csi")
		heal()
		w.Await(v, "has all its replicas", flow.Replicated)
		if _, got := w.Transferred(world.NodeA, on(v.Mirror, second)); got < changed<<20 || got > 2*changed<<20 {
			w.T.Errorf("it got %d bytes for %d MiB that changed", got, changed)
		}
		w.MustHeal(v)

		w.On(world.NodeA, fmt.Sprintf(`for d in /sys/block/dm-*; do case $(cat $d/dm/name) in *%s-*)
dd if=/dev/urandom of=/dev/${d##*/} bs=4k seek=77 count=2 oflag=direct conv=notrunc 2>/dev/null;; esac; done`, on(v.Mirror, second).UID))
		w.Stop(v)
		if got := w.Compare(v); got != 8192 {
			w.T.Errorf("verify finds %d bytes of a detached volume, of which 8192 were damaged", got)
		}
		w.Remove(v)
	})
	w.Part("writes wait for the least number of replicas", func(w *world.World) {
		v := create(w, "strict", class(b, map[string]string{"min-current-replicas": "2"}))
		w.Start(world.NodeA, v)
		w.RunWorkload(v)
		heal := w.Cut(world.NodeA, second)
		w.Await(v, "has too few replicas", func(m *v1alpha1.VolumeMirror) bool {
			return meta.FindStatusCondition(m.Status.Conditions, v1alpha1.ConditionReplicated).Reason == v1alpha1.ReasonTooFewReplicas
		})
		held := w.Written(v)
		w.Await(v, "fails a rebuild", func(m *v1alpha1.VolumeMirror) bool { return on(m, second).FailedRebuilds > 0 })
		if now := w.Written(v); now != held {
			w.T.Errorf("%d writes were acknowledged by one replica", now-held)
		}
		suite.MustBreakAt(w.T, w.Lab, v.Claim, "placement", "writes wait for 2")
		heal()
		w.MustWriteOn(v)
		w.MustHeal(v)
		w.Remove(v)
	})
	w.Part("a node stays away", func(w *world.World) {
		anywhere := class(b, map[string]string{"node-selector": "", "replace-replica-after": "10s"})
		w.Must(w.Cordon(ctx, w.DriveOf(third), true))
		attached, detached, deleted := create(w, "attached", anywhere), create(w, "detached", anywhere), create(w, "deleted", anywhere)
		w.Must(w.Cordon(ctx, w.DriveOf(third), false))
		w.Start(world.NodeA, attached, detached)
		sum := w.Write(detached)
		w.Stop(detached)
		w.RunWorkload(attached)

		w.Must(w.Lab.PowerOff(ctx, second))
		w.Remove(deleted)
		for _, v := range []*world.Volume{attached, detached} {
			w.Await(v, "has a new replica", func(m *v1alpha1.VolumeMirror) bool { return flow.Replicated(m) && on(m, third).Name != "" })
		}
		w.MustHeal(attached, detached)
		// Only the new replicas are left to read.
		w.PowerOn(second)
		heal := w.Cut(world.NodeA, first)
		w.Start(world.NodeA, detached)
		w.MustHave(detached, sum)
		goesOnWithout(w, first, attached)
		w.Must(w.DropCaches(ctx, world.NodeA))
		w.MustHaveEveryWrite(attached)
		heal()
		w.Remove(attached, detached)
	})
	w.Finish()
}

func TestANewThinReplicaGetsOnlyTheData(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-thin-replica")
	const size, pieces = 64 << 30, "0 1001 500000 1048575" // of 64 KiB
	for _, b := range w.Backends(func(b suite.Backend) bool { return b.Block && b.Snapshots }) {
		w.Part(b.Name, func(w *world.World) {
			w.Provide(b)
			ctx, thin := w.T.Context(), class(b, nil)
			for _, node := range []string{first, second} {
				if b.OnPool {
					thin["thin-provision"] = "true"
					w.Must(w.OvercommitPools(ctx, node, 100))
				} else {
					w.Must(w.Overcommit(ctx, w.DriveOf(node), 100))
				}
			}
			v := raw(w, flow.Claim{Name: b.Name, Size: strconv.Itoa(size)}, thin)
			w.Start(world.NodeA, v)
			w.In(v.Name, "for at in "+pieces+"; do dd if=/dev/urandom of="+flow.DevicePath+" bs=64k seek=$at count=1 oflag=direct 2>/dev/null; done")
			read := "for at in " + pieces + "; do dd if=" + flow.DevicePath + " bs=64k skip=$at count=1 iflag=direct 2>/dev/null; done | sha256sum"
			sum := w.In(v.Name, read)

			fresh := w.ReplaceReplica(v, on(v.Mirror, second))
			if read, written := w.Transferred(world.NodeA, fresh); read > size/8 || written > 2<<20 {
				w.T.Errorf("%d bytes were read from the new replica and %d written to it, for 256 KiB of data", read, written)
			}
			w.MustHeal(v)
			heal := w.Cut(world.NodeA, first)
			if got := w.In(v.Name, read); got != sum {
				w.T.Errorf("the new replica has %s, want %s", got, sum)
			}
			heal()
			w.Remove(v)
		})
	}
	w.Finish()
}
