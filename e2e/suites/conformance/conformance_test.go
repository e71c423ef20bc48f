// Package conformance runs tests of the modules that need a kernel of their own
// against the real one: each test binary is built here, copied into a guest and run
// there. What the modules' fakes are held against, these hold against Linux.
package conformance

import (
	"context"
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/lab/guest/guestexec"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/suite"
)

const (
	storageNode = "storage"
	// ownIPv6 is an address of the storage guest for this suite alone. It is on the
	// loopback interface, where the agent looks for none to serve volumes on.
	ownIPv6 = "fd77::10"
)

// TestKernelTarget uses RAM disks and ports of its own, so that it does not
// touch what the agent exports. It listens on IPv4 and IPv6.
func TestKernelTarget(t *testing.T) {
	guest := suite.Guest(t, suite.Open(t), storageNode)
	node, err := layout.Find(storageNode)
	suite.Must(t, err)
	output(t, guest, "modprobe", "--", "brd", "rd_nr=2", "rd_size=65536")
	output(t, guest, "ip", "-6", "addr", "add", ownIPv6+"/128", "dev", "lo")
	t.Cleanup(func() { cleanUp(t, guest, "ip", "-6", "addr", "del", ownIPv6+"/128", "dev", "lo") })
	suite.RunInGuest(t, guest, suite.Program{Module: "nvmeof", Package: "./kernel", Run: "^TestRealKernelConforms$", Passes: []string{"TestRealKernelConforms"}, Env: []string{
		"NVMEOF_CONFORMANCE_ROOT=/sys/kernel/config/nvmet",
		"NVMEOF_CONFORMANCE_DEVICES=/dev/ram0,/dev/ram1",
		"NVMEOF_CONFORMANCE_LISTENERS=" + strings.Join([]string{
			"tcp://" + node.Address() + ":14420", "rdma://" + node.Address() + ":14421", "tcp://[" + ownIPv6 + "]:14422",
		}, ","),
	}})
}

// TestPartitionManager partitions a loop device with the kernel and the programs that the
// agent has on a storage node.
func TestPartitionManager(t *testing.T) {
	guest := suite.Guest(t, suite.Open(t), storageNode)
	output(t, guest, "modprobe", "--", "loop")
	suite.RunInGuest(t, guest, suite.Program{
		Module: "agent", Package: "./internal/storage/gpt", Run: "^TestHostDevice$", Passes: []string{"TestHostDevice"}, Env: []string{"DISTORT_TEST_CARVE=loop"},
	})
}

// TestFilesystems makes, mounts, grows and checks ext4 and xfs as the node plugin does.
func TestFilesystems(t *testing.T) {
	guest := suite.Guest(t, suite.Open(t), layout.Consumers()[0])
	for _, module := range []string{"loop", "ext4", "xfs"} {
		output(t, guest, "modprobe", "--", module)
	}
	suite.RunInGuest(t, guest, suite.Program{
		Module: "csi", Package: "./internal/node/host/filesystem", Run: "^(TestOnTheRunningHost|TestExt4Size|TestMkfsTakesEveryAcceptedOption)$",
		Passes: []string{"TestOnTheRunningHost/ext4", "TestOnTheRunningHost/xfs", "TestExt4Size", "TestMkfsTakesEveryAcceptedOption/ext4", "TestMkfsTakesEveryAcceptedOption/xfs"},
	})
}

// TestReadOnlyLoopDevices are what pods get of a raw volume that they may not write.
func TestReadOnlyLoopDevices(t *testing.T) {
	guest := suite.Guest(t, suite.Open(t), layout.Consumers()[0])
	output(t, guest, "modprobe", "--", "loop")
	suite.RunInGuest(t, guest, suite.Program{Module: "csi", Package: "./internal/node/host/loop", Run: "^TestOnTheRunningHost$", Passes: []string{"TestOnTheRunningHost"}})
}

// TestLUKS formats, opens, zeroes and expands with cryptsetup and dm-crypt.
func TestLUKS(t *testing.T) {
	guest := suite.Guest(t, suite.Open(t), layout.Consumers()[0])
	output(t, guest, "modprobe", "--all", "--", "loop", "dm-crypt")
	suite.RunInGuest(t, guest, suite.Program{
		Module: "csi", Package: "./internal/node/host/luks", Run: "^TestOnTheRunningHost$",
		Passes: []string{"TestOnTheRunningHost/512", "TestOnTheRunningHost/4096"}, Env: []string{"DISTORT_TEST_LUKS=1"},
	})
}

// TestDeviceMapper queues a write, and releases it to another device.
func TestDeviceMapper(t *testing.T) {
	guest := suite.Guest(t, suite.Open(t), layout.Consumers()[0])
	output(t, guest, "modprobe", "--all", "--", "loop", "dm-multipath", "dm-round-robin")
	suite.RunInGuest(t, guest, suite.Program{
		Module: "csi", Package: "./internal/node/host/devmapper", Run: "^TestOnTheRunningHost$", Passes: []string{"TestOnTheRunningHost"}, Env: []string{"DISTORT_TEST_DEVMAPPER=1"},
	})
}

// TestRelayTarget creates and removes exports as the holder of a replicated volume does for its second node.
func TestRelayTarget(t *testing.T) {
	guest := suite.Guest(t, suite.Open(t), layout.Consumers()[0])
	output(t, guest, "modprobe", "--all", "--", "loop", "nvmet-tcp")
	suite.RunInGuest(t, guest, suite.Program{
		Module: "csi", Package: "./internal/node/host/nvmet", Run: "^TestOnTheRunningHost$", Passes: []string{"TestOnTheRunningHost"}, Env: []string{"DISTORT_TEST_NVMET=1"},
	})
}

// TestWriteCounters counts the writes to a replica as a storage node does, and notices when the counters are cleared.
func TestWriteCounters(t *testing.T) {
	guest := suite.Guest(t, suite.Open(t), layout.Consumers()[0])
	output(t, guest, "modprobe", "--all", "--", "loop", "dm-mod")
	suite.RunInGuest(t, guest, suite.Program{
		Module: "agent", Package: "./internal/export/counters", Run: "^TestOnTheRunningHost$", Passes: []string{"TestOnTheRunningHost"}, Env: []string{"DISTORT_TEST_DEVMAPPER=1"},
	})
}

// TestLocalDevices offers a local device as a storage node does, and withdraws it from a user that keeps it open.
func TestLocalDevices(t *testing.T) {
	guest := suite.Guest(t, suite.Open(t), layout.Consumers()[0])
	output(t, guest, "modprobe", "--all", "--", "loop", "dm-multipath", "dm-round-robin")
	suite.RunInGuest(t, guest, suite.Program{
		Module: "agent", Package: "./internal/export/local", Run: "^TestOnTheRunningHost$", Passes: []string{"TestOnTheRunningHost"}, Env: []string{"DISTORT_TEST_DEVMAPPER=1"},
	})
}

// TestGuard builds the guard against buffers that are not aligned, also on a kernel that needs none.
func TestGuard(t *testing.T) {
	guest := suite.Guest(t, suite.Open(t), layout.Consumers()[0])
	output(t, guest, "modprobe", "--all", "--", "loop", "dm-multipath", "dm-round-robin", "raid0")
	suite.RunInGuest(t, guest, suite.Program{
		Module: "csi", Package: "./internal/node/stack/guard", Run: "^TestOnTheRunningHost$", Passes: []string{"TestOnTheRunningHost"}, Env: []string{"DISTORT_TEST_DEVMAPPER=1"},
	})
}

// TestKeyring adds and removes keys for TLS.
func TestKeyring(t *testing.T) {
	const name = "TestKeyringsHoldExactlyWhatIsWanted"
	guest := suite.Guest(t, suite.Open(t), layout.Consumers()[0])
	suite.RunInGuest(t, guest, suite.Program{Module: "api", Package: "./nodekey", Run: "^" + name + "$", Passes: []string{name + "/kernel"}})
}

func output(t *testing.T, guest *guestexec.Client, args ...string) {
	t.Helper()
	_, err := guest.Output(t.Context(), args...)
	suite.Must(t, err)
}

// cleanUp runs a command when the test has ended.
func cleanUp(t *testing.T, guest *guestexec.Client, args ...string) {
	if _, err := guest.Output(context.WithoutCancel(t.Context()), args...); err != nil {
		t.Error(err)
	}
}
