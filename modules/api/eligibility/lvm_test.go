package eligibility

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestWhatEachVolumeManagerGetsOfADrive(t *testing.T) {
	const gib, partition, linear, thin = 1 << 30, v1alpha1.VolumeManagerPartition, v1alpha1.VolumeManagerLVM, v1alpha1.VolumeManagerLVMThin
	volume := func(m v1alpha1.VolumeManager) *v1alpha1.NVMePartition {
		return &v1alpha1.NVMePartition{Spec: v1alpha1.NVMePartitionSpec{Size: 10 * gib, TargetBackend: v1alpha1.BackendKernel, VolumeManager: m}}
	}
	deleted := volume(thin)
	deleted.Status.SnapshotCapacity = 4 * gib
	deleted.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionExported, Reason: v1alpha1.ReasonSnapshotsRemain}}
	full := []metav1.Condition{{Type: v1alpha1.ConditionThinPoolHealthy, Status: metav1.ConditionFalse}}
	for name, c := range map[string]struct {
		status v1alpha1.NVMeDeviceStatus
		volume *v1alpha1.NVMePartition
		// largest is in GiB for partition, lvm and lvm-thin; free is the drive's freeCapacity.
		largest [3]int64
		free    int64
	}{
		"blank":                 {largest: [3]int64{100, 100, 100}, free: 100},
		"blank, overcommitted":  {status: v1alpha1.NVMeDeviceStatus{OvercommitRatio: 2.5, LargestFreeExtent: 100 * gib}, largest: [3]int64{100, 100, 250}, free: 100},
		"a partition":           {status: v1alpha1.NVMeDeviceStatus{OvercommitRatio: 2}, volume: volume(partition), largest: [3]int64{90, 0, 0}, free: 90},
		"an orphaned partition": {status: v1alpha1.NVMeDeviceStatus{PartitionLimit: new(int32(127)), LargestFreeExtent: 60 * gib}, largest: [3]int64{60, 0, 0}, free: 100},
		"a linear volume":       {status: v1alpha1.NVMeDeviceStatus{OvercommitRatio: 2, LargestFreeExtent: gib}, volume: volume(linear), largest: [3]int64{0, 90, 0}, free: 90},
		"a thin volume":         {status: v1alpha1.NVMeDeviceStatus{OvercommitRatio: 2}, volume: volume(thin), largest: [3]int64{0, 0, 190}, free: 190},
		"only its snapshots":    {volume: deleted, largest: [3]int64{0, 0, 96}, free: 96},
		"a nearly full pool":    {status: v1alpha1.NVMeDeviceStatus{OvercommitRatio: 2, Conditions: full}, volume: volume(thin)},
		"orphans in a smaller group": {
			status:  v1alpha1.NVMeDeviceStatus{VolumeGroup: &v1alpha1.VolumeGroupStatus{VolumeManager: linear, Capacity: 50 * gib, OrphanedCapacity: 20 * gib}},
			largest: [3]int64{0, 30, 0}, free: 30,
		},
	} {
		device := &v1alpha1.NVMeDevice{Spec: v1alpha1.NVMeDeviceSpec{TotalCapacity: 100 * gib}, Status: c.status}
		load := LoadOf(device)
		if c.volume != nil {
			load.Add(ShareOf(c.volume))
		}
		room := RoomOf(device, load)
		if room.Free != c.free*gib {
			t.Errorf("%s: %d bytes are free, want %d GiB", name, room.Free, c.free)
		}
		for i, m := range []v1alpha1.VolumeManager{partition, linear, thin} {
			b := backend.For(v1alpha1.KindNVMePartition, v1alpha1.BackendKernel, m)
			_, largest := room.ForBackend(&b)
			if largest != c.largest[i]*gib || largest > 0 && room.RefusesBackend(&b, largest) != "" || room.RefusesBackend(&b, largest+gib) == "" {
				t.Errorf("%s: the largest volume of %s has %d bytes, want %d GiB and no more", name, m, largest, c.largest[i])
			}
		}
	}
}

func TestTwoVolumeManagersDoNotFitOneDrive(t *testing.T) {
	device := &v1alpha1.NVMeDevice{Spec: v1alpha1.NVMeDeviceSpec{TotalCapacity: 100 << 30}, Status: v1alpha1.NVMeDeviceStatus{OvercommitRatio: 2}}
	load := LoadOf(device)
	load.Add(ReservedShare(&v1alpha1.Reservation{Size: 150 << 30, TargetBackend: v1alpha1.BackendKernel, VolumeManager: v1alpha1.VolumeManagerLVMThin}))
	if !Fits(device, load) {
		t.Errorf("%+v does not fit", load)
	}
	if load.Add(Share{Backend: v1alpha1.BackendKernel}); Fits(device, load) {
		t.Errorf("%+v fits", load)
	}
}
