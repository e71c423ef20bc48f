package export

import (
	"context"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/agent/internal/export/writecache"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// UseCaches lets the Exporter guard against lost write caches. It is called before anything is exported.
func (e *Exporter) UseCaches(c *writecache.Caches) { e.caches = c }

// Cache returns the write cache of a volume's device, after it has made writes durable where that can be done.
func (e *Exporter) Cache(ctx context.Context, s v1alpha1.Slice, devicePath string) writecache.Cache {
	return e.caches.Prepare(ctx, s, devicePath)
}

// LostWrites reports whether the host may believe in writes that are gone. It is then not admitted.
func LostWrites(a *v1alpha1.NVMeVolumeAttachment, now writecache.Cache) bool {
	return !now.Continues(a.Status.WriteCache) && a.Status.AcceptedLoss != a.Status.WriteCache
}

// withoutLostWrites leaves out the attachments that LostWrites reports.
func (e *Exporter) withoutLostWrites(ctx context.Context, s v1alpha1.Slice, all []v1alpha1.NVMeVolumeAttachment, devicePath string) []v1alpha1.NVMeVolumeAttachment {
	if len(all) == 0 {
		return nil
	}
	cache := e.Cache(ctx, s, devicePath)
	// A drive of SPDK is volatile only by its own word, so its attachments can get the cache's ID at once.
	_, onSPDK := e.caches.SPDKDrive(s)
	needsID := onSPDK && devicePath != "" && cache.Volatile
	return slices.DeleteFunc(slices.Clone(all), func(a v1alpha1.NVMeVolumeAttachment) bool {
		lost := LostWrites(&a, cache)
		outdated := lost || needsID && a.Status.WriteCache == ""
		if outdated && meta.IsStatusConditionTrue(a.Status.Conditions, v1alpha1.ConditionAccessReady) {
			select {
			case e.lost <- event.GenericEvent{Object: &a}:
			default: // the next check of the exports finds it again
			}
		}
		return lost
	})
}

// Lost has the attachments whose status says that they are admitted, although they have lost writes or lack the ID of their cache.
func (e *Exporter) Lost() <-chan event.GenericEvent { return e.lost }

// flushAfterFence makes up for the host's last flush, which SPDK has not passed on to a volatile drive. The fence is valid
// without it. The volume may be nil.
func (e *Exporter) flushAfterFence(ctx context.Context, s v1alpha1.Slice) {
	const timeout = 5 * time.Second
	serial, onSPDK := e.caches.SPDKDrive(s)
	if !onSPDK || !e.caches.SPDK.Volatile(serial) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if err := e.caches.SPDK.Flush(ctx, serial); err != nil {
		log.FromContext(ctx).Error(err, "the last writes of a detached volume may still be in its drive's cache", "volume", s.GetName())
	}
}
