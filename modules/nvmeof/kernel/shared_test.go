package kernel_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/distort-io/distort/modules/nvmeof"
	"github.com/distort-io/distort/modules/nvmeof/nvmeoftest"
)

func TestAHostThatStaysKeepsItsDisk(t *testing.T) {
	for name, leave := range map[string]func(*testing.T, *nvmeoftest.Kernel) error{
		"Revoke": func(t *testing.T, k *nvmeoftest.Kernel) error { return revokes(hostOld)(t, newTarget(k)) },
		"Ensure": func(t *testing.T, k *nvmeoftest.Kernel) error { return ensures(export(hostNew))(t, newTarget(k)) },
	} {
		t.Run(name, func(t *testing.T) {
			k := newKernel()
			ensure(t, k, export(hostOld, hostNew))
			stays := connect(t, k, hostNew)
			if err := leave(t, k); err != nil {
				t.Fatal(err)
			}
			if err := stays.Write(1, "after"); err != nil || stays.LostDisk() {
				t.Errorf("the host that stays writes with %v, and lost its disk: %t", err, stays.LostDisk())
			}
		})
	}
}

func TestSubsystemsShareANamespaceOnlyWhenAsked(t *testing.T) {
	k := newKernel()
	first, second := export(hostOld), export(hostNew)
	second.NQN += ":second"
	ensure(t, k, first)
	if _, err := newTarget(k).Ensure(t.Context(), second); !errors.Is(err, nvmeof.ErrDeviceInUse) {
		t.Fatalf("without sharedNamespaces: %v, want ErrDeviceInUse", err)
	}
	second.SharedNamespaces = true
	other := second
	other.Namespaces = slices.Clone(second.Namespaces)
	other.Namespaces[0].UUID = nvmeof.DeriveUUID("another volume")
	if _, err := newTarget(k).Ensure(t.Context(), other); !errors.Is(err, nvmeof.ErrDeviceInUse) {
		t.Fatalf("the same device under another identity: %v, want ErrDeviceInUse", err)
	}
	ensure(t, k, second)
	if names, err := newTarget(k).Names(t.Context()); err != nil || !slices.Equal(names, []string{first.NQN, second.NQN}) {
		t.Errorf("names %v, %v", names, err)
	}
	stays := connect(t, k, hostOld)
	if _, err := newTarget(k).Remove(t.Context(), second.NQN); err != nil {
		t.Fatal(err)
	}
	if !stays.Live() || stays.LostDisk() {
		t.Error("removing one subsystem disturbed the host of the other")
	}
}

func TestAnInaccessibleNamespaceTakesNoWriteAndCanGetAnotherDevice(t *testing.T) {
	k := newKernel()
	waiting := export(hostOld, hostNew)
	waiting.Inaccessible, waiting.Namespaces[0].DevicePath = true, disk2
	ensure(t, k, waiting)
	host := connect(t, k, hostOld)
	// A fence rebuilds the subsystem, and must not make it accessible.
	if err := revokes(hostNew)(t, newTarget(k)); err != nil {
		t.Fatal(err)
	}
	if err := host.Write(1, "early"); !errors.Is(err, nvmeoftest.ErrInaccessible) {
		t.Fatalf("write: %v, want ErrInaccessible", err)
	}
	ensure(t, k, export(hostOld))
	if err := host.Write(1, "late"); err != nil || host.LostDisk() || len(k.Writes(disk)) != 1 || len(k.Writes(disk2)) != 0 {
		t.Errorf("write: %v; lost its disk: %t; on the device %v, on the placeholder %v", err, host.LostDisk(), k.Writes(disk), k.Writes(disk2))
	}
}
