package writecache

import (
	"context"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// SPDKDrives are the drives that SPDK has, by serial number; spdkdrive.Host is the real one. A logical volume passes
// no flush on, so a drive that keeps its cache on can lose even writes that a host has flushed.
type SPDKDrives interface {
	// MakeDurable switches the drive's cache off. A refusal is no error.
	MakeDurable(ctx context.Context, serial string) error
	// Volatile reports whether the drive has refused that.
	Volatile(serial string) bool
	// Sequence changes when the drive is plugged in again. It is empty while it is not known.
	Sequence(serial string) string
	// Flush makes the writes durable that the drive has acknowledged.
	Flush(ctx context.Context, serial string) error
}

// SPDKDrive returns the serial number of the volume's drive, if SPDK serves the volume.
func (c *Caches) SPDKDrive(v v1alpha1.Slice) (string, bool) {
	p, onDrive := v.(*v1alpha1.NVMePartition)
	if c == nil || c.SPDK == nil || !onDrive {
		return "", false
	}
	if p.GetTargetBackend() != v1alpha1.BackendSPDK {
		return "", false
	}
	return p.Spec.ParentDeviceSerialNumber, true
}

// OfSPDK returns the cache of a volume on a drive of SPDK. Only the drive's own refusal makes it volatile, so a target
// that is silent for a moment does not.
func (c *Caches) OfSPDK(volume types.UID, serial string) Cache {
	return Cache{ID: c.Epoch.cacheID(volume, c.SPDK.Sequence(serial)), Volatile: c.SPDK.Volatile(serial)}
}

// recheckSPDK switches the drive's cache off again from time to time, because a reset of its controller switches it on.
func (c *Caches) recheckSPDK(ctx context.Context, serial string) {
	c.ensure(ctx, Disk{Name: "spdk/" + serial}, recheck, func(ctx context.Context) error {
		if err := c.SPDK.MakeDurable(ctx, serial); err != nil {
			log.FromContext(ctx).Error(err, "cannot check the write cache of a drive", "serial", serial)
		}
		return nil // the drive's last answer still counts
	})
}
