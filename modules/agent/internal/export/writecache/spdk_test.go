package writecache

import (
	"context"
	"io"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// spdkDrive is one drive whose cache can be switched off.
type spdkDrive struct{ cacheOn, silent atomic.Bool }

func (d *spdkDrive) MakeDurable(context.Context, string) error {
	if d.silent.Load() {
		return io.ErrUnexpectedEOF
	}
	d.cacheOn.Store(false)
	return nil
}
func (*spdkDrive) Volatile(string) bool                { return false }
func (*spdkDrive) Sequence(string) string              { return "1" }
func (*spdkDrive) Flush(context.Context, string) error { return nil }

func TestTheCacheOfSPDKIsSwitchedOffAgainAfterAReset(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		epoch, err := OpenEpoch("", "first")
		if err != nil {
			t.Fatal(err)
		}
		drive := &spdkDrive{}
		caches := &Caches{Epoch: epoch, SPDK: drive}
		v := &v1alpha1.NVMePartition{Spec: v1alpha1.NVMePartitionSpec{TargetBackend: v1alpha1.BackendSPDK}}
		for _, silent := range []bool{true, false, true, false} {
			drive.silent.Store(silent)
			drive.cacheOn.Store(true)
			if caches.Prepare(t.Context(), v, "lvol").Volatile {
				t.Errorf("silent %t: the volume is volatile", silent)
			}
			<-time.After(recheck)
			if on := drive.cacheOn.Load(); on != silent {
				t.Errorf("silent %t: the cache is on: %t", silent, on)
			}
		}
	})
}
