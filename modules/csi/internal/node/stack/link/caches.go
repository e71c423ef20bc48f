package link

import (
	"context"
	"sync"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Caches knows which attachments have storage that may cache a write now. A leg's record only says how that was when
// the leg was attached, and new firmware can give a drive a cache. The zero value knows of none.
type Caches struct{ attachmentIDs sync.Map }

// Observe implements attachment.Observer.
func (c *Caches) Observe(_ context.Context, a *v1alpha1.NVMeVolumeAttachment) {
	if a.Status.NoWriteCache {
		c.Forget(a)
	} else {
		c.attachmentIDs.Store(a.Spec.AttachmentID, true)
	}
}

// Forget implements attachment.Observer.
func (c *Caches) Forget(a *v1alpha1.NVMeVolumeAttachment) {
	c.attachmentIDs.Delete(a.Spec.AttachmentID)
}

func (c *Caches) has(attachmentID string) bool {
	_, found := c.attachmentIDs.Load(attachmentID)
	return found
}
