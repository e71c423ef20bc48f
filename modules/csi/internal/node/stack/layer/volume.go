package layer

import (
	"context"
	"fmt"
	"strings"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/host/luks"
	"github.com/distort-io/distort/modules/csi/internal/request/publishcontext"
	"github.com/distort-io/distort/modules/csi/internal/request/volumecontext"
)

// Volume is the CSI volume ID, and the UID by which its attachments know it. A replica has its name as ID.
type Volume struct{ ID, UID string }

// VolumeOf returns the volume with this handle.
func VolumeOf(h handle.Handle) Volume { return Volume{ID: h.String(), UID: v1alpha1.AttachedUID(h)} }

// NQN is that of the volume's own subsystem.
func (v Volume) NQN() string { return identity.VolumeNQN(identity.ExternalID(v.UID)) }

// Identity is what the volume's namespace must be. It follows from the UID, so no record is needed to find it.
func (v Volume) Identity() initiator.Identity {
	return initiator.Identity{NQN: v.NQN(), NSID: identity.NSID, UUID: identity.NamespaceUUID(v.UID)}
}

// Handle is the parsed ID.
func (v Volume) Handle() handle.Handle {
	h, _ := handle.Parse(v.ID)
	return h
}

// CreatedAsMirror reports whether the volume has had a VolumeMirror from the start. Any other may get one later.
func (v Volume) CreatedAsMirror() bool {
	h := v.Handle()
	return h.Kind == handle.VolumeMirror && !h.Shared
}

// ServedAt reports whether a mount shows the volume over NFS, or a part of it.
func (v Volume) ServedAt(m filesystem.Mount) bool {
	return strings.HasPrefix(m.Export()+"/", identity.ExportPath(v.UID)+"/")
}

// Request is how a volume is to be staged.
type Request struct {
	StagingPath string
	Block       bool
	// FSType is empty when the request leaves it open.
	FSType     filesystem.Type
	MountFlags []string
	// ReadOnly: no node writes.
	ReadOnly bool
	// ManyWriters: several nodes may write.
	ManyWriters bool
	Publish     publishcontext.Context
	Context     volumecontext.Context
	// Passphrases may be zero if the volume was unlocked on this node, and has not been unstaged since.
	Passphrases luks.Passphrases
}

// Target is where a pod gets the volume.
type Target struct {
	Path     string
	ReadOnly bool
	// Only: the volume may have no other target.
	Only bool
}

// FormatRecord reads the latest one from the request's attachment.
func (r Request) FormatRecord(ctx context.Context, from formatonce.Recorder) (formatonce.Record, error) {
	ref := r.Publish.Attachment
	record, err := from.Load(ctx, ref)
	if err != nil {
		err = fmt.Errorf("%w: load it from attachment %s/%s: %w", formatonce.ErrRecord, ref.Namespace, ref.Name, err)
	}
	return record, err
}
