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
	"github.com/distort-io/distort/modules/api/model"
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

// CreateVolumeGroupSnapshot takes Snapshots that show all sources at one instant. After a final error none is left.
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
	members, err := s.takeGroup(ctx, want)
	if err == nil {
		group := describeGroup(members)
		nameSourcesAs(r.GetSourceVolumeIds(), group.GetSnapshots()...)
		return &csi.CreateVolumeGroupSnapshotResponse{GroupSnapshot: group}, nil
	}
	if code := codeOf(err); code == codes.FailedPrecondition || code == codes.NotFound {
		err = withdrawn(err, s.deleteMembers(ctx, members))
	}
	return nil, toStatus(fmt.Errorf("create group snapshot %q: %w", want.Name, err))
}

// takeGroup leaves it to the agent where one pool has all volumes, which needs no freeze.
func (s *Server) takeGroup(ctx context.Context, want request.CreateGroupSnapshot) ([]*v1alpha1.Snapshot, error) {
	if frozen, err := s.needsFreeze(ctx, want); err != nil {
		return nil, err
	} else if frozen {
		return s.takeFrozen(ctx, want)
	}
	members, err := s.intendGroup(ctx, want)
	// The others wait for the last member, so that is the one to learn of a failure first.
	for i := len(members) - 1; i >= 0 && err == nil; i-- {
		sub := s.snapshots.Subscribe(client.ObjectKeyFromObject(members[i]))
		members[i], err = awaitSnapshot(ctx, sub, members[i])
		sub.Close()
	}
	return members, err
}

// needsFreeze keeps to the way that an earlier call has taken.
func (s *Server) needsFreeze(ctx context.Context, want request.CreateGroupSnapshot) (bool, error) {
	if before, err := s.findMembers(ctx, s.client, func(o *v1alpha1.Snapshot) bool { return o.Spec.Group.Name == want.GroupName }); err != nil {
		return false, err
	} else if len(before) > 0 {
		return before[0].Spec.Group.Frozen, nil
	}
	sources, err := s.groupSources(ctx, want.Sources)
	return slices.ContainsFunc(sources, func(v v1alpha1.Slice) bool {
		return isMirror(v) || len(sources) > 1 && (!backend.Of(v).GroupSnapshots || model.StorageOf(v).Pool != model.StorageOf(sources[0]).Pool)
	}), err
}

// flushGroup returns the consistency of each source.
func (s *Server) flushGroup(ctx context.Context, want request.CreateGroupSnapshot) []string {
	consistency := make([]string, len(want.Sources))
	var flushes sync.WaitGroup
	for i, volume := range want.Sources {
		flushes.Go(func() {
			consistency[i] = s.flush(ctx, volume, requester{"groupsnapshot.storage.k8s.io/v1", "VolumeGroupSnapshot", want.RequestedBy})
		})
	}
	flushes.Wait()
	return consistency
}

// intendGroup returns the Snapshots of the request, created now or before; with an error, those
// that it came to. The first one decides the group's ID.
func (s *Server) intendGroup(ctx context.Context, want request.CreateGroupSnapshot) ([]*v1alpha1.Snapshot, error) {
	sources := sync.OnceValues(func() ([]v1alpha1.Slice, error) { return s.groupSources(ctx, want.Sources) })
	consistency := sync.OnceValue(func() []string { return s.flushGroup(ctx, want) })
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
			o.Annotations = map[string]string{v1alpha1.ConsistencyAnnotation: consistency()[i]}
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

// groupSources reads the volumes, and refuses those that can have no snapshot.
func (s *Server) groupSources(ctx context.Context, handles []handle.Handle) ([]v1alpha1.Slice, error) {
	const field = "source_volume_ids"
	var sources []v1alpha1.Slice
	for _, h := range handles {
		v, err := s.existingVolume(ctx, h)
		if err != nil {
			return nil, err
		}
		if b := backend.Of(v); !b.Snapshots {
			return nil, refusef(errState, "%s: %s is a %s, which has no snapshots", field, v.GetName(), b.Noun)
		}
		if err := checkSnapshotSource(field, v); err != nil {
			return nil, err
		}
		sources = append(sources, v)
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
		if copyOfSnapshot(member) != "" {
			if err := s.removeCopies(ctx, []*v1alpha1.Snapshot{member}); err != nil {
				return err
			}
			continue
		}
		sub := s.snapshots.Subscribe(client.ObjectKeyFromObject(member))
		o, cached, err := s.snapshotNow(ctx, v1alpha1.HandleOf(member))
		if err == nil && o != nil {
			err = s.deleteSnapshotObject(ctx, sub, o, cached)
		}
		sub.Close()
		if err != nil {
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
		var err error
		if members, err = s.findMembers(ctx, reader, func(o *v1alpha1.Snapshot) bool { return groupHandle(o) == group }); err != nil {
			return nil, err
		}
		if confirmed(members) {
			break
		}
	}
	for _, o := range members {
		if id := describeSnapshot(o).GetSnapshotId(); len(listed) > 0 && !slices.Contains(listed, id) {
			return nil, refusef(request.ErrInvalid, "snapshot_ids lacks %s, which belongs to the group", id)
		}
	}
	return members, nil
}

// findMembers returns the Snapshots of groups that match, in the order of their volumes. It leaves out deleted copies
// of replicas, which may wait long for their node.
func (s *Server) findMembers(ctx context.Context, reader client.Reader, matches func(*v1alpha1.Snapshot) bool) (members []*v1alpha1.Snapshot, _ error) {
	var all v1alpha1.SnapshotList
	if err := reader.List(ctx, &all, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list Snapshots: %w", err)
	}
	for i := range all.Items {
		if o := &all.Items[i]; o.Spec.Group != nil && matches(o) && (copyOfSnapshot(o) == "" || !v1alpha1.Deleting(o)) {
			members = append(members, o)
		}
	}
	slices.SortFunc(members, func(a, b *v1alpha1.Snapshot) int {
		first, second := snapshotHandle(a).Name, snapshotHandle(b).Name
		return cmp.Or(cmp.Compare(len(first), len(second)), cmp.Compare(first, second), cmp.Compare(a.Name, b.Name))
	})
	return members, nil
}

// onePerVolume leaves one of the copies of each replicated volume.
func onePerVolume(members []*v1alpha1.Snapshot) []*v1alpha1.Snapshot {
	return slices.CompactFunc(slices.Clone(members), func(a, b *v1alpha1.Snapshot) bool { return snapshotHandle(a) == snapshotHandle(b) })
}

func complete(members []*v1alpha1.Snapshot) bool {
	return len(members) > 0 && len(onePerVolume(members)) == int(members[0].Spec.Group.Size)
}

func groupHandle(member *v1alpha1.Snapshot) handle.Handle {
	return handle.Handle{Kind: handle.SnapshotGroup, Name: member.Spec.Group.Name, UID: member.Spec.Group.ID}
}

func describeGroup(members []*v1alpha1.Snapshot) *csi.VolumeGroupSnapshot {
	d := &csi.VolumeGroupSnapshot{GroupSnapshotId: groupHandle(members[0]).String(), ReadyToUse: confirmed(members)}
	for _, o := range onePerVolume(members) {
		d.Snapshots, d.ReadyToUse = append(d.Snapshots, describeSnapshot(o)), d.GetReadyToUse() && o.Status.ReadyToUse
	}
	d.CreationTime = d.GetSnapshots()[0].GetCreationTime()
	return d
}
