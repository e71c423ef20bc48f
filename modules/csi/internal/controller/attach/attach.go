package attach

import (
	"context"

	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/progress"
	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// Options configure an Attacher.
type Options struct {
	// Authentication applies to volumes that name none.
	Authentication v1alpha1.Authentication
	// SharedVolumes is true if distort-manager runs NFS servers.
	SharedVolumes bool
	// NewAttachmentID returns a random UUID.
	NewAttachmentID func() string
}

// Attacher publishes and unpublishes volumes.
type Attacher struct {
	store       *store.Store
	attachments attachments
	plain       plainVolumes
	mirrored    mirroredVolumes
	shared      sharedVolumes
}

// New returns an Attacher.
func New(s *store.Store, o Options) *Attacher {
	admit := admission{store: s, authentication: o.Authentication, newID: o.NewAttachmentID}
	objects := attachments{store: s, admission: admit}
	return &Attacher{
		store:       s,
		attachments: objects,
		plain:       plainVolumes{store: s, admission: admit, attachments: objects},
		mirrored:    mirroredVolumes{store: s, admission: admit},
		shared:      sharedVolumes{store: s, admission: admit, attachments: objects, enabled: o.SharedVolumes},
	}
}

// Publish waits until the node is admitted to the volume, and returns the publish context.
func (a *Attacher) Publish(ctx context.Context, want request.Publish) (map[string]string, error) {
	v, err := a.store.ExistingVolume(ctx, want.Volume)
	if err != nil {
		return nil, err
	}
	node, err := a.store.Node(ctx, want.NodeID)
	if err != nil {
		return nil, err
	}
	if err := want.Access.Suits(v); err != nil {
		return nil, err
	}
	if v1alpha1.Deleting(v) {
		return nil, refusal.Newf(refusal.ErrState, "the volume is being deleted")
	}
	_, mirrored := v.(*v1alpha1.VolumeMirror)
	switch {
	case mirrored && v.IsFailed():
		return nil, refusal.Newf(refusal.ErrFailed, "%s", progress.Volume(v))
	case v.GetTargetNode() == "":
		return nil, refusal.Newf(refusal.ErrNotYet, "the volume is not placed yet")
	case model.Of(v).Filling():
		return nil, refusal.Newf(refusal.ErrNotYet, "%s", progress.Volume(v))
	case want.Shared:
		return a.shared.publish(ctx, v, node)
	case mirrored:
		return a.mirrored.publish(ctx, want, node)
	default:
		return a.plain.publish(ctx, v, node, want.Access)
	}
}

// Unpublish waits until the node is fenced from the volume. A request without a node is for all nodes.
func (a *Attacher) Unpublish(ctx context.Context, want request.Unpublish) error {
	if want.Volume.Shared {
		return a.attachments.revoke(ctx, want)
	}
	mirrored, err := a.store.IsMirrored(ctx, want.Volume)
	if err != nil {
		return err
	}
	if mirrored {
		return a.mirrored.unpublish(ctx, want)
	}
	return a.attachments.revoke(ctx, want)
}
