// Package local runs pods on the storage nodes of their volumes, where I/O bypasses the target.
package local

import (
	"context"
	"fmt"
	"maps"
	"strconv"
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

const (
	namespace              = "e2e-local"
	storage, second, third = world.Storage, "storage-2", "storage-3"
)

// class is that of an ext4 on the first storage node. Its keep-alive leaves an emulated guest time to authenticate.
func class(b suite.Backend, more map[string]string) map[string]string {
	all := b.Class("tcp", "ext4")
	maps.Copy(all, map[string]string{"keep-alive-tmo": "15", "node-selector": "kubernetes.io/hostname=" + storage})
	maps.Copy(all, more)
	return all
}

// uidOnStorage is that of the volume, or of its replica on the first storage node.
func uidOnStorage(v *world.Volume) string {
	if v.Mirror == nil {
		return string(v.Object().GetUID())
	}
	for _, r := range v.Mirror.Status.Replicas {
		if r.Node == storage {
			return string(r.UID)
		}
	}
	return "none"
}

// localReads counts the reads that have passed the volume's local device. It is -1 without such a device.
func localReads(w *world.World, v *world.Volume) int {
	w.T.Helper()
	script := `name=$(grep -lsx distort_local:` + uidOnStorage(v) + ` /sys/block/dm-*/dm/name) && awk '{print $1}' ${name%/dm/name}/stat || echo -1`
	count, err := strconv.Atoi(w.On(storage, script))
	w.Must(err)
	return count
}

// awaitLocalPath waits until the reads of the volume's pod bypass the target.
func awaitLocalPath(w *world.World, volumes ...*world.Volume) {
	w.T.Helper()
	const reads = 16
	for _, v := range volumes {
		file := world.File
		if v.Block {
			file = flow.DevicePath
		}
		w.Must(w.Eventually(w.T.Context(), v.Claim+" takes the local path", func(context.Context) (string, error) {
			before := localReads(w, v)
			w.In(v.Name, fmt.Sprintf("dd if=%s of=/dev/null bs=4k count=%d iflag=direct 2>&1", file, reads))
			if passed := localReads(w, v) - before; passed < reads {
				return fmt.Sprintf("%d of %d reads have passed a local device", passed, reads), nil
			}
			return "", nil
		}))
	}
}

func mustWriteOn(w *world.World, volumes ...*world.Volume) {
	w.T.Helper()
	for _, v := range volumes {
		w.MustWriteOn(v)
	}
}

func TestAPodBesideItsVolume(t *testing.T) {
	w, ctx := world.Open(t, namespace), t.Context()
	var volumes []*world.Volume
	for _, b := range w.Backends(world.OnDrive) {
		w.Provide(b)
		volumes = append(volumes, w.Bound(w.Request(flow.Claim{Name: b.Name, Size: "32Mi"}, class(b, nil))))
	}
	w.Start(storage, volumes...)
	sums := map[*world.Volume]string{}
	for _, v := range volumes {
		sums[v] = w.Write(v)
		w.KeepWriting(v)
	}
	awaitLocalPath(w, volumes...)

	w.Part("it needs neither agent nor plugin, and outlives both", func(w *world.World) {
		w.On(storage, "pkill -STOP -x 'distort-(agent|csi)'")
		awaitLocalPath(w, volumes...)
		w.On(storage, "pkill -9 -x 'distort-(agent|csi)'")
		mustWriteOn(w, volumes...)
		awaitLocalPath(w, volumes...)
	})
	w.Part("it expands", func(w *world.World) {
		for _, v := range volumes {
			w.Must(w.GrowClaim(ctx, v.Claim, "64Mi"))
			w.In(v.Name, "dd if=/dev/zero of="+flow.DataDir+"/large bs=1M count=36 conv=fsync 2>&1; rm "+flow.DataDir+"/large")
		}
		awaitLocalPath(w, volumes...)
	})
	w.Part("it falls back to the connection, and returns", func(w *world.World) {
		w.Configure("agent.localPath=false")
		w.Until("no local device is left", storage, "dmsetup ls | grep -c '^distort_\\(local\\|dead_end\\):' || true", "0")
		mustWriteOn(w, volumes...)
		w.Configure("agent.localPath=true")
		awaitLocalPath(w, volumes...)
	})
	w.Part("its node loses power", func(w *world.World) {
		written := map[*world.Volume]int{}
		for _, v := range volumes {
			written[v] = w.Written(v)
		}
		w.Must(w.Lab.PowerOff(ctx, storage))
		w.PowerOn(storage)
		w.Stop(volumes...)
		w.Start(storage, volumes...)
		for _, v := range volumes {
			w.MustHaveWrites(v, written[v])
			w.MustHave(v, sums[v])
		}
		awaitLocalPath(w, volumes...)
	})
	w.Finish(volumes...)
}
