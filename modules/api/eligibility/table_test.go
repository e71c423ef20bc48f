package eligibility

import (
	"testing"

	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestAFullPartitionTableRefuses(t *testing.T) {
	for name, c := range map[string]struct {
		limit      *int32
		largest    int64
		partitions int
		backend    v1alpha1.TargetBackend
		want       Reason
	}{
		"one entry is left":               {new(int32(128)), 1 << 30, 127, v1alpha1.BackendKernel, ""},
		"the last is placed, not created": {new(int32(128)), 1 << 30, 128, v1alpha1.BackendKernel, TooManyPartitions},
		"all are created":                 {new(int32(128)), 0, 128, v1alpha1.BackendKernel, TooManyPartitions},
		"orphans take entries":            {new(int32(100)), 1 << 30, 100, v1alpha1.BackendKernel, TooManyPartitions},
		"orphans take all space":          {new(int32(127)), 0, 1, v1alpha1.BackendKernel, Fragmented},
		"a blank drive goes to SPDK":      {new(int32(128)), 1 << 30, 200, v1alpha1.BackendSPDK, ""},
		"an agent that does not say":      {nil, 0, 1, v1alpha1.BackendKernel, ""},
	} {
		device := &v1alpha1.NVMeDevice{
			Spec:   v1alpha1.NVMeDeviceSpec{TotalCapacity: 1 << 40},
			Status: v1alpha1.NVMeDeviceStatus{LargestFreeExtent: c.largest, PartitionLimit: c.limit},
		}
		room := RoomOf(device, Load{Partitions: c.partitions})
		if got := room.Refuses(c.backend, capacity.Unit); got != c.want {
			t.Errorf("%s: refused with %q, want %q", name, got, c.want)
		}
	}
}
