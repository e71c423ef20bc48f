package request

import (
	"fmt"
	"slices"

	"github.com/container-storage-interface/spec/lib/go/csi"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
)

// CreateGroupSnapshot is a valid CreateVolumeGroupSnapshotRequest.
type CreateGroupSnapshot struct {
	// Name is the request's, and GroupName that in spec.group of its Snapshots.
	Name, GroupName string
	// Sources are sorted, so that a retry may list them in any order.
	Sources []handle.Handle
	// Fingerprint is equal for a request and its retries.
	Fingerprint string
	// RequestedBy is the VolumeGroupSnapshot, as "namespace/name", if the sidecar names it.
	RequestedBy string
}

// ParseCreateGroupSnapshot validates the request; its errors are ErrInvalid or ErrNoVolume.
func ParseCreateGroupSnapshot(r *csi.CreateVolumeGroupSnapshotRequest, namespace string) (CreateGroupSnapshot, error) {
	if err := validateName(r.GetName()); err != nil {
		return CreateGroupSnapshot{}, err
	}
	ids := slices.Compact(slices.Sorted(slices.Values(r.GetSourceVolumeIds())))
	if len(ids) == 0 {
		return CreateGroupSnapshot{}, invalidf("source_volume_ids is missing")
	}
	if err := checkSnapshotParameters(r.GetParameters()); err != nil {
		return CreateGroupSnapshot{}, err
	}
	c := CreateGroupSnapshot{Name: r.GetName(), GroupName: identity.SnapshotGroupName(r.GetName()), RequestedBy: requester(r.GetParameters(), "volumegroupsnapshot")}
	for _, id := range ids {
		source, err := ParseVolumeID(id, namespace)
		if err != nil {
			return CreateGroupSnapshot{}, fmt.Errorf("source_volume_ids: %w", err)
		}
		c.Sources = append(c.Sources, source)
	}
	var err error
	c.Fingerprint, err = handle.Fingerprint(struct {
		Sources []string `json:"sources"`
	}{ids})
	return c, err
}

// ObjectName is the name of the Snapshot of Sources[i].
func (c CreateGroupSnapshot) ObjectName(i int) string { return fmt.Sprintf("%s-%d", c.GroupName, i) }

// ParseGroupSnapshotID is ParseSnapshotID for a group.
func ParseGroupSnapshotID(id string) (handle.Handle, error) {
	return parseSnapshotHandle("group_snapshot_id", id, handle.SnapshotGroup, "group snapshot")
}
