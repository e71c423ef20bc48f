// Package fence runs the cases of package fencing on the kernel's target.
package fence

import (
	"testing"

	"github.com/distort-io/distort/e2e/internal/suite/fencing"
)

func TestPodOfADeadNodeStartsElsewhereWithItsData(t *testing.T) {
	fencing.Kernel.PodOfADeadNodeStartsElsewhereWithItsData(t)
}

func TestForcedTakeoverOfADeadNode(t *testing.T) {
	fencing.Kernel.ForcedTakeoverOfADeadNode(t)
}

func TestOldHostNeverWritesAfterTheNew(t *testing.T) {
	fencing.Kernel.OldHostNeverWritesAfterTheNew(t)
}

func TestTheOtherHostOfASharedVolumeNoticesNothing(t *testing.T) {
	fencing.Kernel.TheOtherHostOfASharedVolumeNoticesNothing(t)
}

func TestStorageNodeWithoutPowerReleasesNothing(t *testing.T) {
	fencing.Kernel.StorageNodeWithoutPowerReleasesNothing(t)
}
