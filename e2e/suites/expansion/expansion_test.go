// Package expansion expands volumes of each backend: in use and unused, filesystems and raw devices.
package expansion

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

func TestExpansion(t *testing.T) {
	world.ForEachBackend(t, "e2e-expansion",
		world.Scenario{Name: "ext4 or a dataset expands under a pod that writes", Run: inUse("tcp", "ext4", 64)},
		world.Scenario{Name: "xfs expands under a pod that writes", Fits: world.Block, Run: inUse("rdma", "xfs", 320)},
		world.Scenario{Name: "a volume that no pod uses expands at its next use", Run: unused},
		world.Scenario{Name: "a raw device expands under a writer and a reader that cannot write", Fits: world.Block, Run: raw},
		world.Scenario{Name: "a partition with a neighbour is refused, and stays as it was", Fits: suite.Partition.Is, Run: wedged},
	)
}

const addedMiB = 128

func mebibytes(n int) string { return strconv.Itoa(n) + "Mi" }

func filesystemMiB(w *world.World, v *world.Volume) int {
	w.T.Helper()
	mib, err := w.FilesystemMiB(w.T.Context(), v.Name)
	w.Must(err)
	return mib
}

// mustBeExpanded checks that the pod, the volume's status and the medium agree on a size.
func mustBeExpanded(w *world.World, b suite.Backend, v *world.Volume, filesystemBefore, mib int) {
	w.T.Helper()
	// A filesystem on a device keeps some of the space for its tables.
	if now := filesystemMiB(w, v); now-filesystemBefore < addedMiB*3/4 || !b.Block && now != mib {
		w.T.Errorf("the filesystem had %d MiB and has %d; the claim has %d", filesystemBefore, now, mib)
	}
	if said := w.Bound(v).Capacity(); said != int64(mib)<<20 {
		w.T.Errorf("the status has %d bytes, want %d MiB", said, mib)
	}
	if !b.Block {
		return
	}
	if size := w.On(world.Storage, "blockdev --getsize64 "+v.Device()); size != strconv.Itoa(mib<<20) {
		w.T.Errorf("%s has %s bytes, want %d MiB", v.Device(), size, mib)
	}
}

func inUse(transport, filesystem string, mib int) func(*world.World, suite.Backend) {
	return func(w *world.World, b suite.Backend) {
		v := w.Create(b, filesystem, transport, filesystem, mebibytes(mib))
		volumes := []*world.Volume{v}
		if !b.Is(suite.Partition) {
			volumes = append(volumes, w.Create(b, "neighbour", transport, filesystem, mebibytes(mib)))
		}
		w.Start(world.NodeA, v)
		sum, before := w.Write(v), filesystemMiB(w, v)
		w.KeepWriting(v)
		w.Must(w.GrowClaim(w.T.Context(), v.Claim, mebibytes(mib+addedMiB)))
		mustBeExpanded(w, b, v, before, mib+addedMiB)
		w.MustWriteOn(v)
		w.MustHave(v, sum)
		w.MustHaveEveryWrite(v)
		w.Remove(volumes...)
	}
}

// The volume expands at once, the filesystem when a node mounts it.
func unused(w *world.World, b suite.Backend) {
	const mib = 64 + addedMiB
	ctx, v := w.T.Context(), w.Create(b, "unused", "tcp", "ext4", "64Mi")
	w.Start(world.NodeA, v)
	sum, before := w.Write(v), filesystemMiB(w, v)
	w.Stop(v)
	w.Must(w.RequestSize(ctx, v.Claim, mebibytes(mib)))
	w.Must(w.Eventually(ctx, "the volume is expanded", func(context.Context) (string, error) {
		if has := w.Bound(v).Capacity(); has < mib<<20 {
			return fmt.Sprintf("it has %d bytes", has), nil
		}
		return "", nil
	}))
	w.Start(world.NodeA, v)
	w.Must(w.GrowClaim(ctx, v.Claim, mebibytes(mib)))
	mustBeExpanded(w, b, v, before, mib)
	w.MustHave(v, sum)
	w.Remove(v)
}

func raw(w *world.World, b suite.Backend) {
	t, ctx, v := w.T, w.T.Context(), w.Create(b, "raw", "rdma", "", "16Mi")
	w.Start(world.NodeA, v)
	reader := v.Pod("reader", world.NodeA)
	reader.ReadOnly = true
	_, err := w.StartPod(ctx, reader)
	w.Must(err)
	write := func(pod string) error {
		_, err := w.Exec(ctx, pod, "sh", "-c", "echo "+pod+" | dd conv=fsync,notrunc of="+flow.DevicePath)
		return err
	}
	w.Must(write(v.Name))
	if write(reader.Name) == nil {
		t.Error("a pod that asked for a read-only device has written it")
	}
	// The loop device has a page cache of its own. busybox reads past it only with a buffer of whole pages.
	if out := w.In(reader.Name, "dd if="+flow.DevicePath+" iflag=direct bs=4096 count=1 status=none"); !strings.HasPrefix(out, v.Name+"\n") {
		t.Errorf("the reader sees %q, want what the writer wrote", out)
	}
	for _, mib := range []int{16, 32} {
		w.Must(w.GrowClaim(ctx, v.Claim, mebibytes(mib)))
		for _, pod := range []string{v.Name, reader.Name} {
			if got := w.In(pod, "dd if="+flow.DevicePath+" bs=1M 2>/dev/null | wc -c"); got != strconv.Itoa(mib<<20) {
				t.Errorf("pod %s reads %s bytes from its device, want %d MiB", pod, got, mib)
			}
		}
	}
	w.Must(w.DeletePod(ctx, reader.Name))
	w.Remove(v)
	if left := w.On(world.NodeA, "losetup --list"); strings.Contains(left, "distort") {
		t.Errorf("loop devices are left: %s", left)
	}
}

func wedged(w *world.World, b suite.Backend) {
	ctx := w.T.Context()
	v, next := w.Create(b, "wedged", "tcp", "ext4", "64Mi"), w.Create(b, "wedge", "tcp", "ext4", "64Mi")
	want := v.Capacity()
	w.Must(w.RequestSize(ctx, v.Claim, "128Mi"))
	message, err := w.WaitEvent(ctx, "PersistentVolumeClaim", v.Claim, "VolumeResizeFailed", "OutOfRange")
	w.Must(err)
	w.T.Log(message)
	w.Must(w.Eventually(ctx, "the volume is what it was", func(context.Context) (string, error) {
		if p := w.Bound(v).Partition; p.Spec.Size != want || p.Status.AllocatedCapacity != want {
			return fmt.Sprintf("asked %d, has %d", p.Spec.Size, p.Status.AllocatedCapacity), nil
		}
		return "", nil
	}))
	w.Remove(v, next)
}
