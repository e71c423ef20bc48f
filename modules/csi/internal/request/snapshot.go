package request

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// CreateSnapshot is a valid CreateSnapshotRequest.
type CreateSnapshot struct {
	// Name is the request's, ObjectName that of the object it becomes.
	Name       string
	ObjectName string
	// Source is the volume.
	Source handle.Handle
	// RequestedBy is the VolumeSnapshot, as "namespace/name", if the sidecar names it.
	RequestedBy string
}

// ParseCreateSnapshot validates the request; its errors are ErrInvalid or
// ErrNoVolume.
func ParseCreateSnapshot(r *csi.CreateSnapshotRequest, namespace string) (CreateSnapshot, error) {
	if err := validateName(r.GetName()); err != nil {
		return CreateSnapshot{}, err
	}
	if r.GetSourceVolumeId() == "" {
		return CreateSnapshot{}, invalidf("source_volume_id is missing")
	}
	if err := checkSnapshotParameters(r.GetParameters()); err != nil {
		return CreateSnapshot{}, err
	}
	source, err := ParseVolumeID(r.GetSourceVolumeId(), namespace)
	return CreateSnapshot{Name: r.GetName(), ObjectName: identity.VolumeName(r.GetName()), Source: source, RequestedBy: requester(r.GetParameters(), "volumesnapshot")}, err
}

func checkSnapshotParameters(parameters map[string]string) error {
	for _, key := range slices.Sorted(maps.Keys(parameters)) {
		// What a sidecar adds changes nothing about the snapshot.
		if !strings.HasPrefix(key, sidecarPrefix) {
			return invalidf("unknown parameter %s: snapshots have none", shown(key))
		}
	}
	return nil
}

// Suits reports why there can be no snapshot of a volume; the error is ErrInvalid.
func (CreateSnapshot) Suits(volume v1alpha1.Slice) error {
	if b := backend.Of(volume); !b.Snapshots {
		return invalidf("source_volume_id: volumes of %s are %ss of a drive, which have no snapshots; these have them: %s", Selector(b), b.Noun, withSnapshots())
	}
	return nil
}

// Fingerprint is equal for a request and its retries and differs for another
// snapshot of the same name.
func (c CreateSnapshot) Fingerprint() (string, error) {
	return handle.Fingerprint(struct {
		Source string `json:"source"`
	}{c.Source.String()})
}

// ParseSnapshotID reads the handle of a Snapshot. The error is ErrNoSnapshot for
// text that no version of the driver returned; ErrInvalid for a handle of something
// else, since nothing is known about it here.
func ParseSnapshotID(id string) (handle.Handle, error) {
	return parseSnapshotHandle("snapshot_id", id, handle.Snapshot, "snapshot")
}

func parseSnapshotHandle(field, id string, kind handle.Kind, noun string) (handle.Handle, error) {
	if id == "" {
		return handle.Handle{}, invalidf("%s is missing", field)
	}
	h, err := handle.Parse(id)
	switch {
	case errors.Is(err, handle.ErrMalformed) && !handleLike.MatchString(id):
		return handle.Handle{}, fmt.Errorf("%w: %s %s: %w", ErrNoSnapshot, field, shown(id), handle.ErrMalformed)
	case err != nil:
		return handle.Handle{}, invalidf("%s: %w", field, err)
	case h.Kind != kind && (kind != handle.Snapshot || h.Kind != handle.MirrorSnapshot):
		return handle.Handle{}, invalidf("%s %q: kind %s is no %s", field, id, h.Kind, noun)
	}
	return h, nil
}

// ListSnapshots is a valid ListSnapshotsRequest.
type ListSnapshots struct {
	Page Page
	// Snapshot and Source are the only ones that are asked for; nil means all.
	Snapshot, Source *handle.Handle
	// Nothing is true when what is asked for was never a snapshot, or a volume.
	Nothing bool
}

// ParseListSnapshots validates the request; its errors are ErrInvalid or ErrBadToken.
func ParseListSnapshots(r *csi.ListSnapshotsRequest, namespace string) (ListSnapshots, error) {
	var l ListSnapshots
	var err error
	if l.Page, err = ParsePage(r.GetMaxEntries(), r.GetStartingToken()); err != nil {
		return l, err
	}
	if id := r.GetSnapshotId(); id != "" {
		h, err := ParseSnapshotID(id)
		l.Snapshot, l.Nothing = &h, err != nil
	}
	if id := r.GetSourceVolumeId(); id != "" {
		h, err := ParseVolumeID(id, namespace)
		l.Source, l.Nothing = &h, l.Nothing || err != nil
	}
	return l, nil
}

// Source is what a new volume is made of.
type Source struct {
	// Handle of a Snapshot or of a volume.
	Handle handle.Handle
	// Stored, if set, is the replica or the copy that is used for a replicated source.
	Stored handle.Handle
	// Seed is set if the data is copied from there, since the volume cannot be a clone beside it.
	Seed *v1alpha1.MirrorSeed
	// Content is how the request says it.
	Content *csi.VolumeContentSource
}

// parseSource reads the content of a new volume; nil is an empty volume.
func parseSource(content *csi.VolumeContentSource, namespace string) (*Source, error) {
	if content == nil {
		return nil, nil
	}
	var h handle.Handle
	var err error
	switch {
	case content.GetSnapshot() != nil:
		h, err = ParseSnapshotID(content.GetSnapshot().GetSnapshotId())
	case content.GetVolume() != nil:
		h, err = ParseVolumeID(content.GetVolume().GetVolumeId(), namespace)
	default:
		err = invalidf("neither a snapshot nor a volume")
	}
	if err != nil {
		return nil, fmt.Errorf("volume_content_source: %w", err)
	}
	return &Source{Handle: h, Content: content}, nil
}

// reference is the source as objects name it; nil is none.
func (s *Source) reference() *v1alpha1.VolumeSource {
	if s == nil {
		return nil
	}
	h := cmp.Or(s.Stored, s.Handle)
	if h.Kind == handle.Snapshot {
		return &v1alpha1.VolumeSource{Snapshot: &v1alpha1.SnapshotReference{Name: h.Name, UID: types.UID(h.UID)}}
	}
	return &v1alpha1.VolumeSource{Volume: &v1alpha1.VolumeReference{Kind: v1alpha1.VolumeKind(h.Kind), Namespace: h.Namespace, Name: h.Name, UID: types.UID(h.UID)}}
}
