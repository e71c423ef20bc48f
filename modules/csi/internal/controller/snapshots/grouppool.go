package snapshots

import (
	"context"
	"slices"
	"sync"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// takeInPool leaves a group whose volumes are in one pool to that pool's agent, which needs no freeze.
func (g *Groups) takeInPool(ctx context.Context, want request.CreateGroupSnapshot) (Members, error) {
	members, err := g.getOrCreateMembers(ctx, want)
	if err != nil {
		return members, err
	}
	// The other members wait for the last one, so the last one learns of a failure first.
	for i, member := range slices.Backward(members) {
		members[i], err = g.objects.awaitTaken(ctx, member)
		if err != nil {
			return members, err
		}
	}
	return members, nil
}

// getOrCreateMembers returns the Snapshots of the request. With an error, it returns those that it has got so far.
// The first Snapshot decides the group's ID.
func (g *Groups) getOrCreateMembers(ctx context.Context, want request.CreateGroupSnapshot) (Members, error) {
	// The volumes are read and flushed only if a member is missing.
	readSources := sync.OnceValues(func() ([]v1alpha1.Slice, error) { return g.readSources(ctx, want.Sources) })
	flush := sync.OnceValue(func() []string { return g.flush(ctx, want) })

	group := &v1alpha1.SnapshotGroup{Name: want.GroupName, ID: store.NewUUID(), Size: int32(len(want.Sources))}
	var members Members
	for i := range want.Sources {
		build := func() (*v1alpha1.Snapshot, error) {
			sources, err := readSources()
			if err != nil {
				return nil, err
			}
			annotations := map[string]string{v1alpha1.ConsistencyAnnotation: flush()[i]}
			o, err := g.objects.build(ctx, sources[i], want.Fingerprint, annotations)
			if err != nil {
				return nil, err
			}
			o.Spec.Group = group
			return o, nil
		}
		o, err := g.objects.getOrCreate(ctx, want.ObjectName(i), build)
		if err != nil {
			return members, err
		}
		if o.Spec.RequestFingerprint != want.Fingerprint {
			return members, errOtherGroup(o)
		}
		if o.Spec.Group == nil {
			return append(members, o), refusal.Newf(refusal.ErrFailed, "the API server dropped spec.group of Snapshot %s; upgrade the CRDs", o.Name)
		}
		if i > 0 && *o.Spec.Group != *group {
			return members, errOtherGroup(o)
		}
		group = o.Spec.Group
		members = append(members, o)
	}
	return members, nil
}
