// Package alignment sends direct I/O from buffers that are not aligned. Linux 6.18 lets such requests reach
// a volume, so run it with KERNEL=6.18 too.
package alignment

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

// class has a keep-alive that leaves an emulated guest time to authenticate.
func class(more labels.Set) map[string]string {
	return labels.Merge(labels.Set{"transport": "tcp", "keep-alive-tmo": "15"}, more)
}

func raw(name string) flow.Claim { return flow.Claim{Name: name, Size: "32Mi", Block: true} }

// start starts one pod after the other, since an emulated node that stages many volumes at once misses timeouts.
func start(w *world.World, volumes ...*world.Volume) {
	w.T.Helper()
	for _, v := range volumes {
		w.Start(world.NodeA, w.Bound(v))
	}
}

// mustBeUnnoticed checks that no kernel has logged an error, no path has failed and no claim has a warning.
func mustBeUnnoticed(w *world.World) {
	w.T.Helper()
	w.Must(w.Kernels.Check())
	if failed := w.On(world.NodeA, "dmsetup status --target multipath | grep ' F ' || true"); failed != "" {
		w.T.Errorf("paths have failed:\n%s", failed)
	}
	var events corev1.EventList
	w.Must(w.Client().List(w.T.Context(), &events, client.InNamespace(w.Namespace)))
	for _, e := range events.Items {
		// The sidecars report each call that they repeat.
		if e.Type == corev1.EventTypeWarning && strings.HasPrefix(e.ReportingController, "distort") {
			w.T.Errorf("%s has the warning %s: %s", e.InvolvedObject.Name, e.Reason, e.Message)
		}
	}
}

// sizeOf returns the size of the device that a pod has, in bytes.
func sizeOf(w *world.World, v *world.Volume) string {
	return w.In(v.Name, "blockdev --getsize64 "+flow.DevicePath)
}

func TestMisalignedBuffersHarmNoVolume(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-misaligned")
	w.Provide(suite.Partition)
	const fsType = "csi.storage.k8s.io/fstype"
	single := w.Request(raw("single"), class(nil))
	impatient := w.Request(raw("impatient"), class(labels.Set{"ctrl-loss-tmo": "600"}))
	replicated := []*world.Volume{
		w.Request(raw("replicated"), class(labels.Set{"replicas": "2"})),
		w.Request(raw("encrypted"), w.Encrypted(class(labels.Set{"replicas": "2"}))),
		w.Request(flow.Claim{Name: "ext4", Size: "32Mi"}, w.Encrypted(class(labels.Set{"replicas": "2", fsType: "ext4"}))),
		w.Request(flow.Claim{Name: "xfs", Size: "304Mi"}, class(labels.Set{"replicas": "2", fsType: "xfs"})),
	}
	all := append([]*world.Volume{single, impatient}, replicated...)
	start(w, all...)

	w.Part("as they were staged", func(w *world.World) {
		w.MustSurviveMisalignedBuffers(all...)
		w.MustHeal(replicated...)
		mustBeUnnoticed(w)
	})
	w.Part("during and after a migration, with a new plugin", func(w *world.World) {
		w.On(world.NodeA, "pkill -9 -x distort-csi")
		for _, v := range []*world.Volume{single, impatient} {
			w.In(v.Name, `(while [ ! -e /tmp/stop ] && workload --misaligned `+v.Path()+`; do :; done; echo stopped) >/tmp/said 2>&1 &`)
			w.Distort("migrate", "-n", w.Namespace, v.Claim, "--apply")
			w.Await(v, "has migrated", flow.Settled)
			if said := w.In(v.Name, "touch /tmp/stop; until grep -q stopped /tmp/said; do sleep 1; done; sort -u /tmp/said"); said != "ok\nstopped" {
				w.T.Errorf("%s: %s", v.Claim, said)
			}
			w.MustSurviveMisalignedBuffers(v)
		}
		mustBeUnnoticed(w)
	})
	w.Finish(all...)
}

func TestAThinVolumeExpandsAndDiscardsBesideMisalignedBuffers(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-misaligned-thin")
	w.Provide(suite.Thin)
	v := w.Request(raw("thin"), class(labels.Set{"volume-manager": "lvm-thin"}))
	start(w, v)
	w.Must(w.GrowClaim(t.Context(), v.Claim, "64Mi"))
	if got := sizeOf(w, v); got != "67108864" {
		t.Fatalf("the pod's device has %s bytes", got)
	}
	w.MustSurviveMisalignedBuffers(v)

	mappedSectors := func() string {
		return w.On(v.Partition.Spec.NodeName, "dmsetup status "+v.Device()+" | cut -d' ' -f4")
	}
	before := mappedSectors()
	w.In(v.Name, "dd if=/dev/urandom of="+flow.DevicePath+" bs=1M seek=60 count=4 conv=fsync 2>/dev/null")
	if now := mappedSectors(); now == before {
		t.Fatalf("a write has left the volume with %s sectors", now)
	}
	w.In(v.Name, "blkdiscard -o 62914560 -l 4194304 "+flow.DevicePath)
	if now := mappedSectors(); now != before {
		t.Errorf("the volume has %s sectors after the discard, and had %s before the write", now, before)
	}
	mustBeUnnoticed(w)
	w.Finish(v)
}

// mkfs.xfs ignores the stripes of a device below 1 GiB.
func TestNewFilesystemsHaveNoStripes(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-stripes")
	w.Provide(suite.Partition)
	xfs := w.Create(suite.Partition, "xfs", "tcp", "xfs", "1Gi")
	ext4 := w.Create(suite.Partition, "ext4", "tcp", "ext4", "64Mi")
	start(w, xfs, ext4)
	for _, v := range []*world.Volume{xfs, ext4} {
		if mount := w.In(v.Name, "grep ' "+flow.DataDir+" ' /proc/mounts"); strings.Contains(mount, "sunit=") || strings.Contains(mount, "stripe=") {
			t.Errorf("%s has stripes: %s", v.Claim, mount)
		}
	}
	w.Finish(xfs, ext4)
}
