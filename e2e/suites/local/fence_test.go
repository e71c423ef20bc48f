package local

import (
	"context"
	"testing"

	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const (
	// scribble writes new data to the first block until that fails, and then leaves /tmp/failed.
	scribble = `(while dd if=/dev/urandom of=` + flow.DevicePath + ` bs=4k count=1 oflag=direct; do touch /tmp/wrote; done; touch /tmp/failed) >/dev/null 2>&1 &
until [ -e /tmp/wrote ]; do sleep 0.2; done`
	awaitFailure = "until [ -e /tmp/failed ]; do sleep 1; done"
	flush        = "dd if=/dev/null of=" + flow.DevicePath + " conv=fsync,notrunc 2>/dev/null && echo succeeds || echo fails"
)

func TestFencing(t *testing.T) {
	world.ForEachBackend(t, namespace,
		world.Scenario{Name: "a pod that never stops writing is fenced", Fits: world.OnDrive, Run: fenced},
		world.Scenario{Name: "its drive is pulled and comes back", Fits: world.OnDrive, Run: pulled},
	)
}

func startRaw(w *world.World, b suite.Backend, name string) *world.Volume {
	parameters := class(b, nil)
	delete(parameters, "csi.storage.k8s.io/fstype")
	v := w.Bound(w.Request(flow.Claim{Name: name, Size: "16Mi", Block: true}, parameters))
	w.Start(storage, v)
	awaitLocalPath(w, v)
	return v
}

// detach has Kubernetes unpublish a volume without a word to its node, and returns when the fence is done. Kubernetes
// then attaches the volume to that node again.
func detach(w *world.World, v *world.Volume) {
	ctx, old := w.T.Context(), w.Attachment(v)
	var all storagev1.VolumeAttachmentList
	w.Must(w.Client().List(ctx, &all))
	for _, a := range all.Items {
		if ptr.Deref(a.Spec.Source.PersistentVolumeName, "") == v.Volume {
			w.Must(w.Client().Delete(ctx, &a))
		}
	}
	w.Must(w.Eventually(ctx, "the attachment is released", func(ctx context.Context) (string, error) {
		now := &v1alpha1.NVMeVolumeAttachment{}
		err := w.Client().Get(ctx, client.ObjectKeyFromObject(old), now)
		if apierrors.IsNotFound(err) || err == nil && now.UID != old.UID {
			return "", nil
		}
		return flow.Conditions(now.Status.Conditions), err
	}))
}

func fenced(w *world.World, b suite.Backend) {
	v := startRaw(w, b, "fenced")
	firstBlock := "dd if=" + v.Device() + " bs=4k count=1 iflag=direct 2>/dev/null | md5sum"
	w.In(v.Name, scribble)
	w.On(storage, "pkill -STOP -x distort-csi") // so only the agent can stop the writes
	detach(w, v)
	atFence := w.On(storage, firstBlock)
	w.Until("the local path has failed", storage, "dmsetup status --target multipath | grep '^distort-queue-' | grep -c ' F '", "1")
	w.On(storage, "pkill -CONT -x distort-csi")
	w.In(v.Name, awaitFailure)
	if now := w.On(storage, firstBlock); now != atFence {
		w.T.Error("a write has landed after the fence")
	}

	w.Stop(v)
	w.Start(storage, v)
	awaitLocalPath(w, v)
	if now := w.On(storage, firstBlock); now != atFence {
		w.T.Error("a write of the fenced pod has landed through the next attachment")
	}
	w.Remove(v)
}

// pulled has a pod flush only after its drive is back. The writes of a thin volume may be gone by then.
func pulled(w *world.World, b suite.Backend) {
	const firstBlock = "dd if=" + flow.DevicePath + " bs=4k count=1 iflag=direct 2>/dev/null | md5sum"
	ctx, v := w.T.Context(), startRaw(w, b, "pulled")
	// The pod keeps the device open, since the last close would flush it.
	w.In(v.Name, "sleep 86400 <"+flow.DevicePath+" >/dev/null 2>&1 & dd if=/dev/urandom of="+flow.DevicePath+" bs=4k count=1 oflag=direct 2>&1")
	written := w.In(v.Name, firstBlock)
	serial := v.Partition.Spec.ParentDeviceSerialNumber
	device, err := w.DeviceName(ctx, serial)
	w.Must(err)
	w.Must(w.Lab.Unplug(storage, serial))
	_, err = w.WaitDevice(ctx, device, v1alpha1.ConditionHardwareAvailable, v1alpha1.ReasonNotFound)
	w.Must(err)
	w.Must(w.Lab.Plug(storage, serial))

	if b.Is(suite.Thin) {
		_, err := w.WaitEvent(ctx, "PersistentVolumeClaim", v.Claim, world.VolumeFailed, "may have lost writes")
		w.Must(err)
		if result := w.In(v.Name, flush); result != "fails" {
			w.T.Errorf("a flush %s after the cache was lost", result)
		}
		w.Stop(v)
		w.Start(storage, v)
	} else if result, now := w.In(v.Name, flush), w.In(v.Name, firstBlock); result != "succeeds" || now != written {
		w.T.Errorf("a flush %s, and the block has the checksum %s instead of %s", result, now, written)
	}
	awaitLocalPath(w, v)
	w.Remove(v)
}
