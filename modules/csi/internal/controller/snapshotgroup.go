package controller

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc/codes"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

var _ csi.GroupControllerServer = (*Server)(nil)

// GroupControllerGetCapabilities offers group snapshots.
func (s *Server) GroupControllerGetCapabilities(context.Context, *csi.GroupControllerGetCapabilitiesRequest) (*csi.GroupControllerGetCapabilitiesResponse, error) {
	rpc := &csi.GroupControllerServiceCapability_RPC{Type: csi.GroupControllerServiceCapability_RPC_CREATE_DELETE_GET_VOLUME_GROUP_SNAPSHOT}
	return &csi.GroupControllerGetCapabilitiesResponse{
		Capabilities: []*csi.GroupControllerServiceCapability{{Type: &csi.GroupControllerServiceCapability_Rpc{Rpc: rpc}}},
	}, nil
}

// CreateVolumeGroupSnapshot creates a Snapshot of each source, and waits until the agent has taken
// all of them at one instant. After a final error none is left.
func (s *Server) CreateVolumeGroupSnapshot(ctx context.Context, r *csi.CreateVolumeGroupSnapshotRequest) (*csi.CreateVolumeGroupSnapshotResponse, error) {
	want, err := request.ParseCreateGroupSnapshot(r, s.namespace)
	if err != nil {
		return nil, toStatus(err)
	}
	release, err := s.guard(snapshotGuard + want.GroupName)
	if err != nil {
		return nil, toStatus(err)
	}
	defer release()
	members, err := s.intendGroup(ctx, want)
	// The others wait for the last member, so that is the one to learn of a failure first.
	for i := len(members) - 1; i >= 0 && err == nil; i-- {
		sub := s.snapshots.Subscribe(client.ObjectKeyFromObject(members[i]))
		members[i], err = awaitSnapshot(ctx, sub, members[i])
		sub.Close()
	}
	if err == nil {
		return &csi.CreateVolumeGroupSnapshotResponse{GroupSnapshot: describeGroup(members)}, nil
	}
	if code := codeOf(err); code == codes.FailedPrecondition || code == codes.NotFound {
		err = withdrawn(err, s.deleteMembers(ctx, members))
	}
	return nil, toStatus(fmt.Errorf("create group snapshot %q: %w", want.Name, err))
}

// intendGroup returns the Snapshots of the request, created now or before; with an error, those
// that it came to. The first one decides the group's ID.
func (s *Server) intendGroup(ctx context.Context, want request.CreateGroupSnapshot) ([]*v1alpha1.Snapshot, error) {
	sources := sync.OnceValues(func() ([]v1alpha1.Slice, error) { return s.groupSources(ctx, want.Sources) })
	group := &v1alpha1.SnapshotGroup{Name: want.GroupName, ID: newUUID(), Size: int32(len(want.Sources))}
	var members []*v1alpha1.Snapshot
	for i := range want.Sources {
		key := types.NamespacedName{Name: want.ObjectName(i)}
		sub := s.snapshots.Subscribe(key)
		o, err := s.intendSnapshot(ctx, sub, key, func(o *v1alpha1.Snapshot) error {
			all, err := sources()
			if err != nil {
				return err
			}
			o.Spec.RequestFingerprint, o.Spec.Group = want.Fingerprint, group
			return s.describeSource(ctx, o, all[i])
		})
		sub.Close()
		switch {
		case err != nil:
			return members, err
		case o.Spec.RequestFingerprint == want.Fingerprint && o.Spec.Group == nil:
			return append(members, o), refusef(errFailed, "the API server dropped spec.group of Snapshot %s; upgrade the CRDs", o.Name)
		case o.Spec.RequestFingerprint != want.Fingerprint, i > 0 && *o.Spec.Group != *group:
			return members, refusef(errConflict, "Snapshot %s belongs to a group of other volumes", o.Name)
		}
		members, group = append(members, o), o.Spec.Group
	}
	return members, nil
}

// groupSources reads the volumes, and refuses those that cannot be snapshotted at one instant.
func (s *Server) groupSources(ctx context.Context, handles []handle.Handle) ([]v1alpha1.Slice, error) {
	const field, rule = "source_volume_ids", "only volumes of one ZFS pool can be snapshotted at one instant"
	var sources []v1alpha1.Slice
	for _, h := range handles {
		v, err := s.existingVolume(ctx, h)
		if err != nil {
			return nil, err
		}
		if isMirror(v) {
			return nil, refusef(errState, "%s: %s is replicated or was migrated; %s", field, v.GetName(), rule)
		}
		if b := backend.Of(v); !b.Snapshots || len(handles) > 1 && !b.GroupSnapshots {
			return nil, refusef(errState, "%s: %s is a %s; %s", field, v.GetName(), b.Noun, rule)
		}
		if err := checkSnapshotSource(field, v); err != nil {
			return nil, err
		}
		if sources = append(sources, v); len(sources) == 1 {
			continue
		}
		if first, this := sources[0].(*v1alpha1.Volume), v.(*v1alpha1.Volume); this.Spec.PoolGUID != first.Spec.PoolGUID {
			return nil, refusef(errState, "%s: %s is on pool %s of node %s, and %s on pool %s of node %s; %s", field,
				first.Name, first.Spec.PoolGUID, first.Spec.OwnerNode, this.Name, this.Spec.PoolGUID, this.Spec.OwnerNode, rule)
		}
	}
	return sources, nil
}

// DeleteVolumeGroupSnapshot deletes the group's Snapshots and waits until they are gone.
func (s *Server) DeleteVolumeGroupSnapshot(ctx context.Context, r *csi.DeleteVolumeGroupSnapshotRequest) (*csi.DeleteVolumeGroupSnapshotResponse, error) {
	h, err := request.ParseGroupSnapshotID(r.GetGroupSnapshotId())
	if errors.Is(err, request.ErrNoSnapshot) {
		return &csi.DeleteVolumeGroupSnapshotResponse{}, nil
	}
	if err != nil {
		return nil, toStatus(err)
	}
	release, err := s.guard(snapshotGuard + h.Name)
	if err != nil {
		return nil, toStatus(err)
	}
	defer release()
	members, err := s.members(ctx, h, r.GetSnapshotIds())
	if err == nil {
		err = s.deleteMembers(ctx, members)
	}
	if err != nil {
		return nil, toStatus(fmt.Errorf("delete group snapshot %s: %w", h, err))
	}
	return &csi.DeleteVolumeGroupSnapshotResponse{}, nil
}

// deleteMembers ends with the first, by which a retry of the creation finds the rest.
func (s *Server) deleteMembers(ctx context.Context, members []*v1alpha1.Snapshot) error {
	for _, member := range slices.Backward(members) {
		sub := s.snapshots.Subscribe(client.ObjectKeyFromObject(member))
		o, cached, err := s.snapshotNow(ctx, v1alpha1.HandleOf(member))
		if err == nil && o != nil {
			err = s.deleteSnapshotObject(ctx, sub, o, cached)
		}
		if sub.Close(); err != nil {
			return err
		}
	}
	return nil
}

// GetVolumeGroupSnapshot describes a group snapshot.
func (s *Server) GetVolumeGroupSnapshot(ctx context.Context, r *csi.GetVolumeGroupSnapshotRequest) (*csi.GetVolumeGroupSnapshotResponse, error) {
	h, err := request.ParseGroupSnapshotID(r.GetGroupSnapshotId())
	if err != nil {
		return nil, toStatus(err)
	}
	members, err := s.members(ctx, h, r.GetSnapshotIds())
	if err == nil && len(members) == 0 {
		err = refusef(errNotFound, "group snapshot %s does not exist", h)
	}
	if err != nil {
		return nil, toStatus(err)
	}
	return &csi.GetVolumeGroupSnapshotResponse{GroupSnapshot: describeGroup(members)}, nil
}

// members returns what is left of a group, first to last. The caller's list of them, unless it is
// empty, must have each. Only the API server can tell that some are gone.
func (s *Server) members(ctx context.Context, group handle.Handle, listed []string) ([]*v1alpha1.Snapshot, error) {
	var members []*v1alpha1.Snapshot
	for _, reader := range []client.Reader{s.client, s.live} {
		var all v1alpha1.SnapshotList
		if err := reader.List(ctx, &all, client.UnsafeDisableDeepCopy); err != nil {
			return nil, fmt.Errorf("list Snapshots: %w", err)
		}
		members = nil
		for i := range all.Items {
			if o := &all.Items[i]; o.Spec.Group != nil && groupHandle(o) == group {
				members = append(members, o)
			}
		}
		if complete(members) {
			break
		}
	}
	slices.SortFunc(members, func(a, b *v1alpha1.Snapshot) int {
		return cmp.Or(cmp.Compare(len(a.Name), len(b.Name)), cmp.Compare(a.Name, b.Name))
	})
	for _, o := range members {
		if id := describeSnapshot(o).GetSnapshotId(); len(listed) > 0 && !slices.Contains(listed, id) {
			return nil, refusef(request.ErrInvalid, "snapshot_ids lacks %s, which belongs to the group", id)
		}
	}
	return members, nil
}

func complete(members []*v1alpha1.Snapshot) bool {
	return len(members) > 0 && len(members) == int(members[0].Spec.Group.Size)
}

func groupHandle(member *v1alpha1.Snapshot) handle.Handle {
	return handle.Handle{Kind: handle.SnapshotGroup, Name: member.Spec.Group.Name, UID: member.Spec.Group.ID}
}

func describeGroup(members []*v1alpha1.Snapshot) *csi.VolumeGroupSnapshot {
	d := &csi.VolumeGroupSnapshot{GroupSnapshotId: groupHandle(members[0]).String(), ReadyToUse: complete(members)}
	for _, o := range members {
		d.Snapshots, d.ReadyToUse = append(d.Snapshots, describeSnapshot(o)), d.GetReadyToUse() && o.Status.ReadyToUse
	}
	d.CreationTime = d.GetSnapshots()[0].GetCreationTime()
	return d
}
