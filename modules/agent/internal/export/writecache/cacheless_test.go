package writecache

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// oneDisk is a host that has this disk below every device.
type oneDisk struct {
	Host
	dir string
}

func (h oneDisk) Disks(string) ([]Disk, error) { return disksBelow(h.dir) }

func (oneDisk) DisableCache(Disk) error { return nil }

func newDisk(t *testing.T, name string, queue map[string]string) oneDisk {
	dir := filepath.Join(t.TempDir(), name)
	if err := os.MkdirAll(filepath.Join(dir, "queue"), 0o700); err != nil {
		t.Fatal(err)
	}
	for attribute, value := range queue {
		if err := os.WriteFile(filepath.Join(dir, "queue", attribute), []byte(value+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return oneDisk{dir: dir}
}

func TestOnlyWhatCanNeverCacheAWriteNeedsNoFlush(t *testing.T) {
	epoch, err := OpenEpoch("", "boot")
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		disk, cache, fua string
		manager          v1alpha1.VolumeManager
		want             bool
	}{
		"a drive without a cache":       {"nvme0n1", "write through", "0", v1alpha1.VolumeManagerPartition, true},
		"a linear volume on it":         {"nvme0n1", "write through", "0", v1alpha1.VolumeManagerLVM, true},
		"a thin pool on it":             {"nvme0n1", "write through", "0", v1alpha1.VolumeManagerLVMThin, false},
		"a cache that is switched off":  {"nvme0n1", "write back", "1", v1alpha1.VolumeManagerPartition, false},
		"a cache that sysfs denies":     {"nvme0n1", "write through", "1", v1alpha1.VolumeManagerPartition, false},
		"a disk that can switch one on": {"sda", "write through", "0", v1alpha1.VolumeManagerPartition, false},
	} {
		caches := &Caches{Epoch: epoch, Host: newDisk(t, c.disk, map[string]string{"write_cache": c.cache, "fua": c.fua})}
		v := &v1alpha1.NVMePartition{Spec: v1alpha1.NVMePartitionSpec{TargetBackend: v1alpha1.BackendKernel, VolumeManager: c.manager}}
		if got := caches.Prepare(t.Context(), v, "/dev/volume").None; got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
