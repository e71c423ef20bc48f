package spdk_test

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/distort-io/distort/modules/nvmeof"
	"github.com/distort-io/distort/modules/nvmeof/spdk"
)

// keyDir is a folder that must be empty again at the end of the test.
func keyDir(t *testing.T) string {
	dir := filepath.Join(t.TempDir(), "keys")
	t.Cleanup(func() {
		if left, _ := os.ReadDir(dir); len(left) > 0 {
			t.Errorf("keys are left: %v", left)
		}
	})
	return dir
}

func withKeys() nvmeof.Subsystem {
	want := export(hostOld)
	want.Keys = map[string]nvmeof.HostKeys{hostOld: {Host: nvmeof.NewSecret(), Controller: nvmeof.NewSecret()}}
	return want
}

func TestKeysOutliveARestartAndGoWithTheSubsystem(t *testing.T) {
	fake, dir, want := start(t), keyDir(t), withKeys()
	ensure(t, spdk.New(client(t, fake), spdk.WithKeyDir(dir)), want)
	fake.Restart()
	bdevs(t, client(t, fake), "A")
	ensure(t, spdk.New(client(t, fake), spdk.WithKeyDir(dir)), want)
	fake.Restart()
	if _, err := spdk.New(client(t, fake), spdk.WithKeyDir(dir)).Remove(t.Context(), volume); err != nil {
		t.Fatal(err)
	}
}

func TestAHostIsNotAdmittedWithoutASafePlaceForItsKeys(t *testing.T) {
	open := t.TempDir()
	if err := os.Chmod(open, 0o777); err != nil {
		t.Fatal(err)
	}
	for name, dir := range map[string]string{"no folder": "", "a folder that others can write": open} {
		fake := start(t)
		if _, err := spdk.New(client(t, fake), spdk.WithKeyDir(dir)).Ensure(t.Context(), withKeys()); !errors.Is(err, nvmeof.ErrUnsupported) {
			t.Errorf("%s: %v, want ErrUnsupported", name, err)
		}
		if _, err := fake.Connect(hostOld, volume, portA); err == nil {
			t.Errorf("%s: the host connects", name)
		}
	}
}
