package report

import (
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestNamedBlockDevicesAreReported(t *testing.T) {
	const kind = v1alpha1.ConditionBlockDevicesAccepted
	w := newWorld(t)
	loop := &w.scan.Drives[0]
	loop.PCIAddress, loop.NamedPath, loop.Name = "", "/dev/mine", "loop0"
	w.scan.BlockDevices = []inventory.BlockDevice{{Path: "/dev/mine", Name: "loop0"}, {Path: "/dev/other"}}
	w.report(t)
	if spec := w.device(t, "A").Spec; spec.BlockDevicePath != "/dev/mine" || spec.PCIAddress != "" {
		t.Errorf("spec = %+v", spec)
	}
	want(t, w.node(t).Status.Conditions, kind, metav1.ConditionTrue, v1alpha1.ReasonBlockDevicesAccepted, "/dev/mine is loop0; /dev/other is not on this node")
	if writes := w.report(t); len(writes) > 0 {
		t.Errorf("nothing changed, yet wrote %v", writes)
	}

	w.uses["loop0"] = []inventory.Use{{Device: "loop0", Kind: inventory.UsedByMount, Detail: "at /mnt"}}
	w.scan.BlockDevices[1] = inventory.BlockDevice{Path: "/dev/other", Refusal: "is not a block device"}
	w.report(t)
	conditions := w.node(t).Status.Conditions
	want(t, conditions, kind, metav1.ConditionFalse, v1alpha1.ReasonBlockDeviceRefused,
		`--block-devices "/dev/mine": loop0 is in use (mount) at /mnt; must not be used by the node; --block-devices "/dev/other": is not a block device`)
	want(t, conditions, v1alpha1.ConditionNVMeInventoryReady, metav1.ConditionTrue, v1alpha1.ReasonScanComplete, "")

	w.scan.BlockDevices = nil
	w.report(t)
	if c := meta.FindStatusCondition(w.node(t).Status.Conditions, kind); c != nil {
		t.Errorf("without named devices the node has %+v", c)
	}
}
