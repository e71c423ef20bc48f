// Package foreign shows DISTORT data that it did not write, in volumes and on drives. It never
// overwrites that, and says why it refuses.
package foreign

import (
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

const (
	namespace = "e2e-foreign"
	// foreignUUID is that of a filesystem that DISTORT did not make.
	foreignUUID = "5f0e1c1a-0000-4000-8000-00000000beef"
)

// TestContentOfAVolumeIsNeverFormattedOver puts something else on the device of
// a volume behind DISTORT's back, before its first use and after it.
func TestContentOfAVolumeIsNeverFormattedOver(t *testing.T) {
	world.ForEachBackend(t, namespace,
		world.Scenario{Name: "a volume that is not blank at its first use", Fits: world.Block, Run: notBlank},
		world.Scenario{Name: "a volume that is damaged, and then loses its filesystem", Fits: world.Block, Run: damaged},
	)
}

func notBlank(w *world.World, b suite.Backend) {
	v := create(w, b, "fresh")
	w.On(world.Storage, "mkfs.ext4 -q -F -U "+foreignUUID+" "+v.Device())
	refused(w, v, "fresh", "not blank", "ext4")
	if uuid := w.On(world.Storage, "blkid -p -o value -s UUID "+v.Device()); uuid != foreignUUID {
		w.T.Errorf("the filesystem on %s is %s now, was %s", v.Device(), uuid, foreignUUID)
	}
	w.Remove(v)
}

func damaged(w *world.World, b suite.Backend) {
	v := create(w, b, "used")
	w.Start(world.NodeA, v)
	w.Stop(v)
	// The target goes past the cache of its node.
	flush := "blockdev --flushbufs " + v.Device()

	// Its lost+found is gone: the kernel mounts that, e2fsck does not like it.
	w.On(world.Storage, flush+"; debugfs -w -R 'clri <11>' "+v.Device()+"; "+flush)
	refused(w, v, "damaged", "filesystem is damaged", "e2fsck")
	if code := w.On(world.Storage, flush+"; e2fsck -n -f "+v.Device()+" >/dev/null 2>&1 || echo $?"); code != "4" {
		w.T.Errorf("e2fsck ends with %q, want 4: the damage is as it was", code)
	}

	w.On(world.Storage, "wipefs --all "+v.Device())
	refused(w, v, "wiped", "recorded filesystem is ext4")
	if text := w.On(world.Storage, flush+"; wipefs "+v.Device()); text != "" {
		w.T.Errorf("%s was formatted: %s", v.Device(), text)
	}
	w.Remove(v)
}

func create(w *world.World, b suite.Backend, name string) *world.Volume {
	class := b.Class("tcp", "ext4")
	class["check-filesystem"] = "true"
	return w.Bound(w.Request(flow.Claim{Name: name, Size: "64Mi"}, class))
}

// refused starts a pod that must not get its volume. Events outlive their pods, so each has a name of its own.
func refused(w *world.World, v *world.Volume, name string, parts ...string) {
	w.T.Helper()
	ctx, pod := w.T.Context(), name+"-"+v.Volume
	w.Must(w.CreatePod(ctx, v.Pod(pod, world.NodeA)))
	message, err := w.WaitEvent(ctx, "Pod", pod, "FailedMount", append(parts, "FailedPrecondition")...)
	w.Must(err)
	w.T.Log(message)
	suite.MustBreakAt(w.T, w.Lab, v.Claim, "mount", parts[0])
	w.Must(w.DeletePod(ctx, pod))
	w.Must(w.WaitDetached(ctx, v.Claim))
}
