package store

import (
	"context"
	"errors"
	"slices"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
)

// Layout answers the questions whose answers differ between a plain and a mirrored volume.
type Layout interface {
	// Replicas returns the objects of the volume's current replicas, without those that are away, leaving,
	// or of a former backend. A plain volume is its own replica.
	Replicas(ctx context.Context) ([]v1alpha1.Slice, error)
	// ReplicasToCopy returns the replicas of which a snapshot or a clone may be taken. A replica that becomes stale
	// afterwards keeps an earlier state of the volume, since distort-manager rebuilds no replica that is being copied.
	ReplicasToCopy(ctx context.Context) ([]v1alpha1.Slice, error)
	// PublishedNodes returns the nodes that have, get or lose access to the volume.
	PublishedNodes(ctx context.Context) ([]string, error)
	// NodeAttachments returns one attachment for each node whose pods use the volume.
	NodeAttachments(ctx context.Context) ([]v1alpha1.NVMeVolumeAttachment, error)
}

// ErrNoReplica is in the error of ReplicasToCopy if no replica can be read now.
var ErrNoReplica = errors.New("no current replica of its backend that is available")

// Layout returns the layout of a volume, as of this version of its object.
func (s *Store) Layout(v v1alpha1.Slice) Layout {
	if m, mirrored := v.(*v1alpha1.VolumeMirror); mirrored {
		return mirroredLayout{store: s, mirror: m}
	}
	return plainLayout{store: s, volume: v}
}

type plainLayout struct {
	store  *Store
	volume v1alpha1.Slice
}

func (l plainLayout) Replicas(context.Context) ([]v1alpha1.Slice, error) {
	return []v1alpha1.Slice{l.volume}, nil
}

func (l plainLayout) ReplicasToCopy(ctx context.Context) ([]v1alpha1.Slice, error) {
	return l.Replicas(ctx)
}

func (l plainLayout) PublishedNodes(ctx context.Context) ([]string, error) {
	attachments, err := l.NodeAttachments(ctx)
	return NodesOf(attachments), err
}

func (l plainLayout) NodeAttachments(ctx context.Context) ([]v1alpha1.NVMeVolumeAttachment, error) {
	return l.store.AttachmentsOf(ctx, string(v1alpha1.OriginalUID(l.volume)))
}

type mirroredLayout struct {
	store  *Store
	mirror *v1alpha1.VolumeMirror
}

func (l mirroredLayout) Replicas(ctx context.Context) ([]v1alpha1.Slice, error) {
	var replicas []v1alpha1.Slice
	wanted := backend.Of(l.mirror)
	for _, r := range model.Of(l.mirror).Current() {
		h := handle.Handle{Kind: handle.Kind(wanted.Kind), Name: r.Name, UID: string(r.UID)}
		replica, err := l.store.ReadVolume(ctx, l.store.Client, h)
		if err != nil {
			return nil, err
		}
		if replica == nil || backend.Of(replica) != wanted {
			continue
		}
		if r.AwaySince == nil && !r.Leaving {
			replicas = append(replicas, replica)
		}
	}
	return replicas, nil
}

// ReplicasToCopy reads the mirror from the API server, because the cache may show a stale replica as current.
func (l mirroredLayout) ReplicasToCopy(ctx context.Context) ([]v1alpha1.Slice, error) {
	h := model.HandleOf(l.mirror)
	m, err := ReadMirror(ctx, l.store.Live, h)
	if err != nil {
		return nil, err
	}
	if m == nil {
		return nil, refusal.Newf(refusal.ErrNotFound, "volume %s does not exist", h)
	}
	if v1alpha1.Deleting(m) {
		return nil, refusal.Newf(refusal.ErrState, "VolumeMirror %s is being deleted", m.Name)
	}
	replicas, err := mirroredLayout{store: l.store, mirror: m}.Replicas(ctx)
	if err != nil {
		return nil, err
	}
	if len(replicas) == 0 {
		return nil, refusal.Newf(refusal.ErrNotYet, "VolumeMirror %s has %w", m.Name, ErrNoReplica)
	}
	lacksRecord := func(r v1alpha1.Slice) bool { return r.GetFilesystemStatus() == nil }
	if FormatRecord(m.Status.Filesystem).Finished() && slices.ContainsFunc(replicas, lacksRecord) {
		return nil, refusal.Newf(refusal.ErrNotYet, "the replicas of VolumeMirror %s do not have its format record yet", m.Name)
	}
	return replicas, nil
}

func (l mirroredLayout) PublishedNodes(context.Context) ([]string, error) {
	var nodes []string
	for _, user := range model.Of(l.mirror).Users() {
		nodes = append(nodes, user.NodeID)
	}
	return nodes, nil
}

// NodeAttachments returns the attachments of the first current replica to which the holder is attached.
func (l mirroredLayout) NodeAttachments(ctx context.Context) ([]v1alpha1.NVMeVolumeAttachment, error) {
	volume := model.Of(l.mirror)
	if volume.Holder == nil {
		return nil, nil
	}
	for _, r := range volume.Current() {
		attachments, err := l.store.AttachmentsOf(ctx, string(r.UID))
		if err != nil {
			return nil, err
		}
		ofHolder := func(a v1alpha1.NVMeVolumeAttachment) bool { return a.Spec.AttachmentID == r.AttachmentID }
		if !slices.ContainsFunc(attachments, ofHolder) {
			continue
		}
		// A second node has an attachment too until it has moved to the relay.
		moved := func(a v1alpha1.NVMeVolumeAttachment) bool { return !ofHolder(a) && v1alpha1.Deleting(&a) }
		return slices.DeleteFunc(attachments, moved), nil
	}
	return nil, refusal.Newf(refusal.ErrNotYet, "node %s is being attached to %s, or detached", volume.Holder.NodeID, l.mirror.Name)
}
