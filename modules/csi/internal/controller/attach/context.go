package attach

import (
	"github.com/distort-io/distort/modules/api/tracing"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/request"
	"github.com/distort-io/distort/modules/csi/internal/request/publishcontext"
)

// contextOf returns the part of the publish context that names the attachment.
func contextOf(v v1alpha1.Slice, a *v1alpha1.NVMeVolumeAttachment) publishcontext.Context {
	return publishcontext.Context{
		HostNQN:      a.Spec.HostNQN,
		Attachment:   formatonce.AttachmentRef{Namespace: a.Namespace, Name: a.Name, UID: string(a.UID)},
		AttachmentID: a.Spec.AttachmentID,
		Traceparent:  tracing.Traceparent(v),
		AttachedAt:   a.CreationTimestamp.Time,
	}
}

// encodeContext adds what follows from the way in which the node uses the volume, and encodes the publish context.
func encodeContext(c publishcontext.Context, v v1alpha1.Slice, access request.Access) (map[string]string, error) {
	// The filesystem is named only where the node would guess wrong, because a node of an earlier version refuses the key.
	nodeGuesses := access.Filesystem == "" && !c.Recorded.Finished()
	if nodeGuesses && v.GetFilesystem() == v1alpha1.XFS {
		c.Filesystem = filesystem.XFS
	}
	c.Adopt = access.Adopts(v)
	encoded, err := c.Encode()
	if err != nil {
		return nil, refusal.Newf(refusal.ErrNotYet, "%s %s: %v", v.GetReference().Kind, v.GetName(), err)
	}
	return encoded, nil
}

// readsAsZeros reports whether the node reads zeros from a new volume. The zeros of an encrypted volume decrypt to noise.
func readsAsZeros(v v1alpha1.Slice) bool {
	return v.IsZeroed() && !v1alpha1.SecurityOf(v).Encrypted
}
