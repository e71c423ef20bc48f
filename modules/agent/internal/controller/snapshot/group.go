package snapshot

import (
	"context"
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// membersOf returns s alone, or its whole group. Members wait for the last one, whose reconcile
// takes them all and writes the status of each.
func (r *Reconciler) membersOf(ctx context.Context, s *v1alpha1.Snapshot) ([]member, error) {
	group := s.Spec.Group
	if group == nil || group.Frozen {
		return []member{{object: s}}, nil
	}
	all, err := objects.Group(ctx, r.Client, group.ID)
	if err != nil {
		return nil, err
	}
	var members []member
	for i := range all {
		switch o := r.writer.Latest(&all[i]); {
		case v1alpha1.Deleting(o):
			return nil, fmt.Errorf("%w: Snapshot %s is being deleted", storage.ErrGroupBroken, o.Name)
		case controllerutil.ContainsFinalizer(o, v1alpha1.SliceFinalizer):
			members = append(members, member{object: o})
		}
	}
	if len(members) != int(group.Size) {
		return nil, fmt.Errorf("%w: this node has %d of the %d Snapshots of group %s", objects.ErrSourceNotReady, len(members), group.Size, group.Name)
	}
	return members, nil
}

func takeTogether(ctx context.Context, driver storage.Snapshotter, members []member) error {
	together, ok := driver.(storage.GroupSnapshotter)
	var sources []v1alpha1.Slice
	var snapshots []*v1alpha1.Snapshot
	for _, m := range members {
		if b := backend.Of(m.source); !ok || !b.GroupSnapshots {
			return storage.Mark(storage.ErrUnsupported, fmt.Errorf("%s is a %s, and cannot be snapshotted at one instant with the rest of its group", objects.Name(m.source), b.Noun))
		}
		sources, snapshots = append(sources, m.source), append(snapshots, m.object)
	}
	taken, err := together.CreateSnapshotGroup(ctx, sources, snapshots)
	for i := range taken {
		members[i].taken = taken[i]
	}
	return err
}
