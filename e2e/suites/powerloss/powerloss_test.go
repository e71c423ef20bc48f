// Package powerloss cuts the power of nodes under I/O. The volumes of all backends share each outage.
package powerloss

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/container-storage-interface/spec/lib/go/csi"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/driver"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

const (
	namespace = "e2e-powerloss"
	storage   = world.Storage
	// shutdownLimit is what a host with mounted volumes may take to go down,
	// also when their storage does not answer.
	shutdownLimit = 60 * time.Second
)

// written is a volume whose pod has written a file, and goes on writing another.
type written struct {
	*world.Volume
	backend suite.Backend
	sum     string
}

// inUse gives each backend that fits a volume over each of its transports. The pods of RDMA run on rdmaNode.
// also is called for each backend.
func inUse(w *world.World, fits func(suite.Backend) bool, rdmaNode string, also func(suite.Backend)) (all []written, volumes []*world.Volume) {
	for _, b := range w.Backends(fits) {
		w.Provide(b)
		also(b)
		for transport, node := range map[string]string{"tcp": world.NodeA, "rdma": rdmaNode} {
			if !b.Block && transport == "rdma" {
				continue
			}
			v := w.Create(b, b.Name+"-"+b.Class(transport, "")["transport"], transport, "ext4", "64Mi")
			w.Start(node, v)
			all, volumes = append(all, written{v, b, w.Write(v)}), append(volumes, v)
		}
	}
	return all, volumes
}

func TestIOResumesWhenTheStorageNodeIsBack(t *testing.T) {
	w, ctx := world.Open(t, namespace), t.Context()
	raw := map[*world.Volume]suite.Backend{}
	all, volumes := inUse(w, nil, world.NodeB, func(b suite.Backend) {
		if b.Block {
			raw[createRaw(w, b)] = b
		}
	})
	var withSnapshots []written
	var tenant *world.Volume
	for _, v := range all {
		if v.Node != world.NodeA {
			continue
		}
		if v.backend.Snapshots {
			w.Snapshot(v.Name, v.Volume)
			withSnapshots = append(withSnapshots, v)
		}
		if !v.backend.Is(suite.Partition) { // which has its neighbour in the way
			w.Must(w.GrowClaim(ctx, v.Claim, "128Mi"))
		}
		if v.backend.Is(suite.LVM) {
			tenant = tenantWithTheDrivesVolumeGroup(w)
		}
	}
	for _, v := range volumes {
		w.KeepWriting(v)
	}
	for v := range raw {
		w.In(v.Name, unflushed)
	}
	for v := range raw {
		mustWriteMore(w, v)
	}

	w.Must(w.Lab.PowerOff(ctx, storage))
	for _, v := range all {
		if v.backend.Block {
			waitInaccessible(w, v.Volume)
		}
	}
	w.PowerOn(storage)
	for v, b := range raw {
		if b.OnPool { // as if udev had missed it during the import
			w.On(storage, "udevadm settle; rm -f "+v.Device())
		}
	}
	for v, b := range raw {
		w.Part("no flush of "+v.Name+" succeeds for writes that are gone", func(w *world.World) {
			if b.Is(suite.Thin) {
				mustFailAndRecover(w, v, "/tmp/result")
			} else {
				mustHaveAllAfterAFlush(w, v)
			}
		})
		volumes = append(volumes, v)
	}
	for _, v := range all {
		w.Part(v.Name+" loses no write", func(w *world.World) {
			if v.backend.Is(suite.Thin) {
				mustFailAndRecover(w, v.Volume, "/tmp/failed")
			} else {
				w.MustWriteOn(v.Volume)
			}
			w.MustHave(v.Volume, v.sum)
			w.MustHaveEveryWrite(v.Volume)
		})
	}
	w.Stop(volumes...)
	for _, v := range withSnapshots {
		w.Part("the snapshot of "+v.Name+" is restored", func(w *world.World) {
			restored := w.Bound(w.Request(flow.Claim{Name: "restored", Size: "64Mi", From: flow.FromSnapshot(v.Claim)}, v.backend.Class("tcp", "ext4")))
			w.Start(world.NodeB, restored)
			w.MustHave(restored, v.sum)
			w.Remove(restored)
			w.Must(w.DeleteSnapshot(ctx, v.Claim))
		})
	}
	if tenant != nil {
		mustIgnoreTheTenantsVolumeGroup(w, tenant)
		volumes = append(volumes, tenant)
	}
	w.Finish(volumes...)
}

// tenantWithTheDrivesVolumeGroup returns a logical volume that holds a copy of the beginning of its own drive.
func tenantWithTheDrivesVolumeGroup(w *world.World) *world.Volume {
	v := w.Create(suite.LVM, "tenant", "tcp", "", "64Mi")
	w.On(storage, "dd if="+world.DrivePath(v.Partition.Spec.ParentDeviceSerialNumber)+" of="+v.Device()+" bs=1M count=8 iflag=direct conv=fsync 2>/dev/null")
	return v
}

func mustIgnoreTheTenantsVolumeGroup(w *world.World, tenant *world.Volume) {
	if seen := w.On(storage, "udevadm settle; udevadm info -q property /sys/dev/block/$(stat -Lc %Hr:%Lr "+tenant.Device()+")"); strings.Contains(seen, "ID_FS_") {
		w.T.Errorf("udev has read the tenant's volume:\n%s", seen)
	}
	if out := w.On(storage, "lvremove --yes "+tenant.Device()+" 2>&1 || true"); !strings.Contains(out, "system ID") {
		w.T.Errorf("the host's lvremove: %s", out)
	}
}

// waitInaccessible waits until the node's driver says that it cannot reach the volume.
func waitInaccessible(w *world.World, v *world.Volume) {
	w.T.Helper()
	w.Must(w.Eventually(w.T.Context(), v.Name+" is inaccessible", func(ctx context.Context) (string, error) {
		found, err := driver.Health(ctx, suite.Guest(w.T, w.Lab, v.Node), v.Node, v.Handle)
		for _, status := range found {
			if status.GetStatus() == csi.VolumeHealthErrorType_INACCESSIBLE {
				return "", nil
			}
		}
		return fmt.Sprint(found), err
	}))
}

// The storage is gone first: a host that waited for it would never go down.
func TestAHostWithMountedVolumesGoesDownAndComesBack(t *testing.T) {
	w, ctx := world.Open(t, namespace), t.Context()
	all, volumes := inUse(w, world.Block, world.NodeA, func(suite.Backend) {})
	for _, v := range volumes {
		w.KeepWriting(v)
	}
	w.Must(w.Lab.PowerOff(ctx, storage))
	took, err := w.Lab.Shutdown(ctx, world.NodeA, shutdownLimit)
	w.Must(err)
	t.Logf("%s with %d volumes mounted, their storage away, went down in %s", world.NodeA, len(volumes), took.Round(time.Millisecond))

	w.PowerOn(storage)
	w.PowerOn(world.NodeA)
	for _, v := range all {
		w.Must(w.WaitRestarted(ctx, v.Name))
		w.MustHave(v.Volume, v.sum)
	}
	w.Finish(volumes...)
}
