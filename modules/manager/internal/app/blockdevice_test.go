package app_test

import (
	"testing"
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestNamedBlockDeviceHoldsKernelVolumesOnly(t *testing.T) {
	start(t)
	node, loop := storageNode("a"), device("a", "a", "a", 16)
	node.Spec.TargetBackends = []v1alpha1.TargetBackend{v1alpha1.BackendKernel, v1alpha1.BackendSPDK}
	loop.Spec.PCIAddress, loop.Spec.BlockDevicePath = "", "/dev/loop0"
	spdk, kernel := partition("spdk", 1), partition("kernel", 1)
	spdk.Spec.TargetBackend = v1alpha1.BackendSPDK
	create(t, lease("a", time.Now()), node, loop, claim("a", "a"), spdk)
	eventually(t, "SPDK volume", notPlaced(spdk, "1 spdk needs a PCIe NVMe drive"))
	create(t, kernel)
	eventually(t, "kernel volume", placedOn(kernel, "a"))
}
