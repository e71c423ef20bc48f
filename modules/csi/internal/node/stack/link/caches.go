package link

import (
	"context"
	"sync"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Caches knows which attachments have storage without a write cache now. A leg's record only says how that was when
// the leg was attached, and new firmware can give a drive a cache.
type Caches struct{ noWriteCache sync.Map }

// Observe implements attachment.Observer.
func (c *Caches) Observe(_ context.Context, a *v1alpha1.NVMeVolumeAttachment) {
	c.noWriteCache.Store(a.Spec.AttachmentID, a.Status.NoWriteCache)
}

// Forget implements attachment.Observer.
func (c *Caches) Forget(a *v1alpha1.NVMeVolumeAttachment) {
	c.noWriteCache.Delete(a.Spec.AttachmentID)
}

// absent returns nil for an attachment that was not observed, as when the plugin starts without the API server.
func (c *Caches) absent(attachmentID string) *bool {
	stored, _ := c.noWriteCache.Load(attachmentID)
	if absent, known := stored.(bool); known {
		return &absent
	}
	return nil
}
