package snapshots

import (
	"context"
	"slices"
	"sync"

	"google.golang.org/grpc/codes"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/noderequest"
	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// Groups takes, finds and deletes group snapshots.
type Groups struct {
	store   *store.Store
	nodes   *noderequest.Sender
	locks   *store.Locks
	catalog Catalog
	objects objects
}

// NewGroups returns a Groups. It locks volumes while it has them frozen.
func NewGroups(s *store.Store, nodes *noderequest.Sender, locks *store.Locks) *Groups {
	return &Groups{store: s, nodes: nodes, locks: locks, catalog: NewCatalog(s), objects: objects{store: s}}
}

// Create takes Snapshots that show all sources at one instant. After a final error none of them is left.
func (g *Groups) Create(ctx context.Context, want request.CreateGroupSnapshot) (Members, error) {
	members, err := g.take(ctx, want)
	if err == nil {
		return members, nil
	}
	if code := refusal.Code(err); code == codes.FailedPrecondition || code == codes.NotFound {
		return nil, refusal.AfterWithdrawal(err, g.deleteMembers(ctx, members))
	}
	return nil, err
}

// take returns the members of the group. With an error, it returns the members that it has left behind.
func (g *Groups) take(ctx context.Context, want request.CreateGroupSnapshot) (Members, error) {
	frozen, err := g.needsFreeze(ctx, want)
	if err != nil {
		return nil, err
	}
	if frozen {
		return g.takeFrozen(ctx, want)
	}
	return g.takeInPool(ctx, want)
}

// needsFreeze reports whether no single agent can take the group at one instant. It keeps to the way that an earlier call has taken.
func (g *Groups) needsFreeze(ctx context.Context, want request.CreateGroupSnapshot) (bool, error) {
	existing, err := listMembers(ctx, g.store.Client, named(want.GroupName))
	if err != nil {
		return false, err
	}
	if len(existing) > 0 {
		return existing[0].Spec.Group.Frozen, nil
	}
	sources, err := g.readSources(ctx, want.Sources)
	if err != nil {
		return false, err
	}
	for _, v := range sources {
		if _, mirrored := v.(*v1alpha1.VolumeMirror); mirrored {
			return true, nil
		}
		inFirstPool := backend.Of(v).GroupSnapshots && model.StorageOf(v).Pool == model.StorageOf(sources[0]).Pool
		if len(sources) > 1 && !inFirstPool {
			return true, nil
		}
	}
	return false, nil
}

// readSources reads the volumes, and refuses one that can have no snapshot.
func (g *Groups) readSources(ctx context.Context, handles []handle.Handle) ([]v1alpha1.Slice, error) {
	const field = "source_volume_ids"
	var sources []v1alpha1.Slice
	for _, h := range handles {
		v, err := g.store.ExistingVolume(ctx, h)
		if err != nil {
			return nil, err
		}
		if b := backend.Of(v); !b.Snapshots {
			return nil, refusal.Newf(refusal.ErrState, "%s: %s is a %s, which has no snapshots", field, v.GetName(), b.Noun)
		}
		if err := checkSource(field, v); err != nil {
			return nil, err
		}
		sources = append(sources, v)
	}
	return sources, nil
}

// flush flushes all sources at once, and returns the consistency of each.
func (g *Groups) flush(ctx context.Context, want request.CreateGroupSnapshot) []string {
	consistency := make([]string, len(want.Sources))
	var flushes sync.WaitGroup
	for i, volume := range want.Sources {
		flushes.Go(func() { consistency[i] = g.nodes.Flush(ctx, volume, store.VolumeGroupSnapshot(want.RequestedBy)) })
	}
	flushes.Wait()
	return consistency
}

// Get returns the members of a group. The caller's list of snapshot IDs must have each member, unless it is empty.
func (g *Groups) Get(ctx context.Context, group handle.Handle, snapshotIDs []string) (Members, error) {
	members, err := g.find(ctx, group, snapshotIDs)
	if err != nil {
		return nil, err
	}
	if len(members) == 0 {
		return nil, refusal.Newf(refusal.ErrNotFound, "group snapshot %s does not exist", group)
	}
	return members, nil
}

// Delete deletes what is left of a group. The list of snapshot IDs is checked as by Get.
func (g *Groups) Delete(ctx context.Context, group handle.Handle, snapshotIDs []string) error {
	members, err := g.find(ctx, group, snapshotIDs)
	if err != nil {
		return err
	}
	return g.deleteMembers(ctx, members)
}

// find returns what is left of a group. Only the API server is believed that members are missing.
func (g *Groups) find(ctx context.Context, group handle.Handle, snapshotIDs []string) (Members, error) {
	isGroup := func(h handle.Handle) bool { return h == group }
	members, err := listMembers(ctx, g.store.Client, isGroup)
	if err == nil && !members.confirmed() {
		members, err = listMembers(ctx, g.store.Live, isGroup)
	}
	if err != nil {
		return nil, err
	}
	if len(snapshotIDs) == 0 {
		return members, nil
	}
	for _, o := range members {
		if id := HandleOf(o).String(); !slices.Contains(snapshotIDs, id) {
			return nil, refusal.Newf(request.ErrInvalid, "snapshot_ids lacks %s, which belongs to the group", id)
		}
	}
	return members, nil
}

// deleteMembers deletes the first member last, because a repeated creation finds the others through it.
func (g *Groups) deleteMembers(ctx context.Context, members Members) error {
	for _, member := range slices.Backward(members) {
		if err := g.deleteMember(ctx, member); err != nil {
			return err
		}
	}
	return nil
}

func (g *Groups) deleteMember(ctx context.Context, member *v1alpha1.Snapshot) error {
	if isCopy(member) {
		return g.objects.deleteCopies(ctx, member)
	}
	o, cached, err := g.catalog.find(ctx, v1alpha1.HandleOf(member))
	if err != nil || o == nil {
		return err
	}
	return g.objects.delete(ctx, o, cached)
}
