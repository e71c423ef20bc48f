package snapshots

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
)

// Members are the Snapshots of one group snapshot, in the order of their volumes. A replicated volume has one for each copy.
type Members []*v1alpha1.Snapshot

// OnePerVolume returns the members with only one of the copies of each replicated volume.
func (m Members) OnePerVolume() Members {
	sameSnapshot := func(a, b *v1alpha1.Snapshot) bool { return HandleOf(a) == HandleOf(b) }
	return slices.CompactFunc(slices.Clone(m), sameSnapshot)
}

// Ready reports whether the group snapshot can be restored.
func (m Members) Ready() bool {
	notReady := func(o *v1alpha1.Snapshot) bool { return !isReady(o) }
	return m.confirmed() && !slices.ContainsFunc(m.OnePerVolume(), notReady)
}

// confirmed reports whether each volume has a member, and the freezes of a frozen group are known to have held.
func (m Members) confirmed() bool {
	if len(m) == 0 || len(m.OnePerVolume()) != int(m[0].Spec.Group.Size) {
		return false
	}
	return !slices.ContainsFunc(m, func(o *v1alpha1.Snapshot) bool {
		return o.Spec.Group.Frozen && o.Annotations[v1alpha1.ConsistencyAnnotation] == ""
	})
}

// listMembers returns the Snapshots whose group matches. It leaves out deleted copies, which may wait long for their node.
func listMembers(ctx context.Context, reader client.Reader, matches func(group handle.Handle) bool) (Members, error) {
	var all v1alpha1.SnapshotList
	if err := reader.List(ctx, &all, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list Snapshots: %w", err)
	}
	var members Members
	for i := range all.Items {
		o := &all.Items[i]
		if o.Spec.Group == nil || !matches(GroupOf(o)) {
			continue
		}
		if isCopy(o) && v1alpha1.Deleting(o) {
			continue
		}
		members = append(members, o)
	}
	// The names end with the number of their volume, so a shorter name comes first.
	slices.SortFunc(members, func(a, b *v1alpha1.Snapshot) int {
		first, second := HandleOf(a).Name, HandleOf(b).Name
		return cmp.Or(cmp.Compare(len(first), len(second)), cmp.Compare(first, second), cmp.Compare(a.Name, b.Name))
	})
	return members, nil
}

// named matches each group with this name, whichever attempt has created it.
func named(name string) func(handle.Handle) bool {
	return func(group handle.Handle) bool { return group.Name == name }
}

func errOtherGroup(o *v1alpha1.Snapshot) error {
	return refusal.Newf(refusal.ErrConflict, "Snapshot %s belongs to a group of other volumes", o.Name)
}
