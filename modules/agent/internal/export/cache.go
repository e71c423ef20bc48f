package export

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/event"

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
	return slices.DeleteFunc(slices.Clone(all), func(a v1alpha1.NVMeVolumeAttachment) bool {
		lost := LostWrites(&a, cache)
		if lost && meta.IsStatusConditionTrue(a.Status.Conditions, v1alpha1.ConditionAccessReady) {
			select {
			case e.lost <- event.GenericEvent{Object: &a}:
			default: // the next check of the exports finds it again
			}
		}
		return lost
	})
}

// Lost has the attachments that an export leaves out for lost writes, while their status says that they are admitted.
func (e *Exporter) Lost() <-chan event.GenericEvent { return e.lost }
