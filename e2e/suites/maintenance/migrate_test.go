package maintenance

import (
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestAVolumeMigratesUnderItsPod(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-migrate")
	w.Provide(suite.Partition)
	v := onFirst(w, class(nil), flow.Claim{Name: "data"})[0]
	w.Start(world.NodeA, v)
	check := write(w, v)

	w.Part("to another node", func(w *world.World) {
		w.T.Log(migrate(w, v, "--to", second))
		mustSettleOn(w, v, second)
		check(w)
		w.Must(w.Kernels.Check()) // no fault explains any error
	})
	w.Part("it expands afterwards, with a new plugin", func(w *world.World) {
		w.On(world.NodeA, "pkill -9 -x distort-csi")
		w.Must(w.GrowClaim(w.T.Context(), v.Claim, "64Mi"))
		if got, err := w.FilesystemMiB(w.T.Context(), v.Name); err != nil || got < 48 {
			w.T.Errorf("the filesystem has %d MiB: %v", got, err)
		}
		check(w)
	})
	w.Part("without room it waits, and is cancelled", func(w *world.World) {
		migrate(w, v, "--to", second, "--backend", "lvm", "--wait=false")
		_, err := w.WaitEvent(w.T.Context(), "PersistentVolumeClaim", v.Claim, v1alpha1.ReasonNoDestination)
		w.Must(err)
		migrate(w, v, "--cancel")
		mustSettleOn(w, v, second)
	})
	w.Part("it gets a replica and loses it", func(w *world.World) {
		w.SetReplicas(v, 2)
		w.MustHeal(v)
		w.SetReplicas(v, 1)
		check(w)
	})
	for _, b := range w.Backends(world.Block) {
		w.Part("to "+b.Name, func(w *world.World) {
			name := b.Name
			if b.OnPool {
				name = "zfs"
				w.Provide(b)
			}
			migrate(w, v, "--backend", name, "--wait=false")
			mustSettleOn(w, v, first, second, third)
			check(w)
		})
	}
	sum := w.Write(v)
	w.Stop(v)
	w.Start(world.NodeB, v)
	w.MustHave(v, sum)
	w.MustHaveEveryWrite(v)
	w.Finish(v)
}

func TestAZvolMigratesToADrive(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-pool-to-drive")
	zvol := w.Backends(suite.Zvol.Is)[0]
	w.Provide(zvol)
	w.Provide(suite.Thin)
	v := w.Bound(w.Request(flow.Claim{Name: "data", Size: "32Mi"}, class(zvol.Class("tcp", "ext4"))))
	w.Start(world.NodeA, v)
	check := write(w, v)

	migrate(w, v, "--backend", "lvm-thin", "--wait=false")
	mustSettleOn(w, v, first, second, third)
	w.UntilKubectl("", "get", "volumes.storage.distort.io", "-o", "name")
	check(w)
	w.Must(w.GrowClaim(t.Context(), v.Claim, "64Mi"))
	check(w)

	sum := w.Write(v)
	w.Stop(v)
	w.Start(world.NodeB, v)
	w.MustHave(v, sum)
	w.Finish(v)
}

func TestAMigrationIsInterrupted(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-interrupted")
	w.Provide(suite.Partition)
	v := onFirst(w, class(nil), flow.Claim{Name: "data", Size: "256Mi"})[0]
	w.Start(world.NodeA, v)
	check := write(w, v)
	interrupt := func(w *world.World, to, victim string) {
		migrate(w, v, "--to", to, "--wait=false")
		awaitMigrating(w, v, v1alpha1.ReasonCopying)
		w.Until("the copy has begun", world.NodeA, "cat /sys/block/dm-*/dm/name | grep -q "+string(v.Mirror.Status.Replicas[1].UID)+" && echo yes; true", "yes")
		w.Must(w.Lab.PowerOff(w.T.Context(), victim))
		if w.Await(v, "is read", func(*v1alpha1.VolumeMirror) bool { return true }); flow.Settled(v.Mirror) {
			w.T.Fatal("the migration had ended before the power was cut")
		}
		if victim == to {
			w.MustWriteOn(v)
		}
		w.PowerOn(victim)
		mustSettleOn(w, v, to)
	}
	w.Part("the destination loses power", func(w *world.World) {
		interrupt(w, second, second)
		check(w)
	})
	w.Part("the source loses power", func(w *world.World) {
		interrupt(w, third, second)
		check(w)
	})
	w.Part("the pod's node loses power", func(w *world.World) {
		sum, written := w.Write(v), w.Written(v)
		interrupt(w, first, world.NodeA)
		w.Must(w.WaitRestarted(w.T.Context(), v.Name))
		w.MustHave(v, sum)
		w.MustHaveWrites(v, written)
		w.RunWorkload(v)
	})
	w.Finish(v)
}

func TestPartitionsMoveToExpand(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-move-to-expand")
	w.Provide(suite.Partition)
	all := onFirst(w, class(map[string]string{"move-to-expand": "true"}), flow.Claim{Name: "attached"}, flow.Claim{Name: "detached"}, flow.Claim{Name: "last"})
	attached, detached := all[0], all[1]
	w.Start(world.NodeA, attached, detached)
	check, sum := write(w, attached), w.Write(detached)
	w.Stop(detached)
	w.Must(w.RequestSize(t.Context(), detached.Claim, "96Mi"))
	w.Must(w.GrowClaim(t.Context(), attached.Claim, "96Mi"))
	check(w)
	mustSettleOn(w, detached, second, third)
	w.Start(world.NodeB, detached)
	w.Must(w.GrowClaim(t.Context(), detached.Claim, "96Mi"))
	w.MustHave(detached, sum)
	for _, v := range all[:2] {
		if got, err := w.FilesystemMiB(t.Context(), v.Name); err != nil || got < 72 {
			t.Errorf("the filesystem of %s has %d MiB: %v", v.Claim, got, err)
		}
	}
	w.Finish(all...)
}
