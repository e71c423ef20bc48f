// Package lvm tests the volume managers lvm and lvm-thin with the real LVM and kernel.
package lvm

import (
	"cmp"
	"os"
	"testing"

	"github.com/distort-io/distort/e2e/internal/suite"
)

const storage = "storage"

// TestDrivers runs the suites of the agent's drivers on a loop device.
func TestDrivers(t *testing.T) {
	guest := suite.Guest(t, suite.Open(t), storage)
	_, err := guest.Output(t.Context(), "modprobe", "--all", "loop", "dm-thin-pool", "dm-delay")
	suite.Must(t, err)
	// The kills take long, so a run takes every fourth point.
	stride := "DISTORT_TEST_LVM_STRIDE=" + cmp.Or(os.Getenv("DISTORT_TEST_LVM_STRIDE"), "4")
	suite.RunInGuest(t, guest, suite.Program{
		Module: "agent", Package: "./internal/storage/lvm", Env: []string{"DISTORT_TEST_LVM=4096", stride},
		// Linear volumes have no snapshots, and neither kind has attributes.
		Run: "OnTheRunningHost$", Skip: "TestOnTheRunningHost/^lvm$/outlives|TestOnTheRunningHost/lvm/Modify",
		Passes: []string{
			"TestOnTheRunningHost/lvm-thin", "TestOnTheRunningHost/cases", "TestKilledOnTheRunningHost", "TestRepairsOnTheRunningHost",
			"TestVolumesThatComeAndGoDoNotUseTheirDriveOnTheRunningHost",
		},
	})
}
