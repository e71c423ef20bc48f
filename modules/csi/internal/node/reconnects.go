package node

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/quiesce"
)

// Reconnects sends a request to the server of a shared volume when that has started. An idle client would notice the new
// server only at its next renewal, and until then the grace period keeps all other clients from opening and locking files.
// It is an attachment.Observer.
type Reconnects struct {
	Stacks quiesce.Stacks

	// starts has the last start of each attachment's server.
	starts map[types.UID]time.Time
}

// Observe implements attachment.Observer.
func (r *Reconnects) Observe(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment) {
	server := a.Status.Server
	if server == nil || server.Error != "" || server.Since.Time.Equal(r.starts[a.UID]) {
		return
	}
	if r.starts == nil {
		r.starts = map[types.UID]time.Time{}
	}
	r.starts[a.UID] = server.Since.Time
	go func() { _, _ = r.Stacks.Locate(ctx, a.VolumeHandle()) }() // only its request matters
}

// Forget implements attachment.Observer.
func (r *Reconnects) Forget(a *v1alpha1.NVMeVolumeAttachment) { delete(r.starts, a.UID) }
