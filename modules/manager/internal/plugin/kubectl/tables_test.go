package kubectl

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/gather"
	"github.com/distort-io/distort/modules/manager/internal/plugin/overview"
)

func TestTreeShowsNamedBlockDevices(t *testing.T) {
	const refusal = `--block-devices "/dev/null": is not a block device`
	node := v1alpha1.RDMAStorageNode{ObjectMeta: metav1.ObjectMeta{Name: "a"}}
	node.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionBlockDevicesAccepted, Status: metav1.ConditionFalse, Message: refusal}}
	var out strings.Builder
	newPrinter(&out).tree(overview.Build(&gather.Inventory{
		Targets: []v1alpha1.RDMAStorageNode{node},
		Devices: []v1alpha1.NVMeDevice{{Spec: v1alpha1.NVMeDeviceSpec{NodeName: "a", SerialNumber: "loop-1", BlockDevicePath: "/dev/loop0"}}},
	}))
	for _, want := range []string{"└─ loop-1 (/dev/loop0) ", "\nnode a refuses " + refusal + "\n"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("no %q in\n%s", want, &out)
		}
	}
}
