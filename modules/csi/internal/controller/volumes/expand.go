package volumes

import (
	"context"
	"errors"
	"fmt"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/inventory"
	"github.com/distort-io/distort/modules/csi/internal/controller/progress"
	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// Expander expands volumes.
type Expander struct {
	store     *store.Store
	inventory *inventory.Inventory
	mirrors   mirrors
}

// NewExpander returns an Expander. The argument authentication applies to volumes that name none.
func NewExpander(s *store.Store, inv *inventory.Inventory, authentication v1alpha1.Authentication) *Expander {
	return &Expander{store: s, inventory: inv, mirrors: mirrors{store: s, authentication: authentication}}
}

// Expand asks for a larger backing volume, and waits until distort-agent has read the new size back. An expansion for
// which the drive or pool has no capacity is withdrawn, so that it neither holds space nor happens later, unasked.
func (e *Expander) Expand(ctx context.Context, want request.Expand) (v1alpha1.Slice, error) {
	v, err := e.store.ExistingVolume(ctx, want.Volume)
	if err != nil {
		return nil, err
	}
	want, err = want.Of(v)
	if err != nil {
		return nil, err
	}
	if want.Access != nil {
		if err := want.Access.Suits(v); err != nil {
			return nil, err
		}
	}
	if v.GetAccessMode() == v1alpha1.ReadOnlyMany {
		return nil, refusal.Newf(request.ErrInvalid, "access mode %s: every node only reads, and none could expand the filesystem", v.GetAccessMode())
	}
	if m, mirrored := v.(*v1alpha1.VolumeMirror); mirrored {
		return e.expandMirrored(ctx, m, want)
	}
	return e.expandPlain(ctx, v, want)
}

// NeedsNodeExpansion reports whether a node has something to do: to expand a filesystem, or to check that it sees
// all of a raw device, since an event may be lost. A node that connects later sees the new size.
func (e *Expander) NeedsNodeExpansion(ctx context.Context, v v1alpha1.Slice) (bool, error) {
	if v.GetAccessType() == v1alpha1.AccessMount {
		return v.GetTransport() != v1alpha1.TransportNFS, nil
	}
	nodes, err := e.store.Layout(v).PublishedNodes(ctx)
	return len(nodes) > 0, err
}

// expandPlain gives a volume that cannot expand in place a mirror, if its class lets it move.
func (e *Expander) expandPlain(ctx context.Context, v v1alpha1.Slice, want request.Expand) (v1alpha1.Slice, error) {
	expanded, err := e.resize(ctx, v, want, e.checkCapacity)
	needsMove := errors.Is(err, refusal.ErrNoCapacityToExpand) && v1alpha1.PlacementOf(v).MoveToExpand
	if !needsMove {
		return expanded, err
	}
	if why := v1alpha1.Immovable(v); why != "" {
		return nil, fmt.Errorf("%w; it cannot move: %s", err, why)
	}
	m, err := e.mirrors.add(ctx, v)
	if err != nil {
		return nil, err
	}
	return e.expandMirrored(ctx, m, want)
}

func (e *Expander) expandMirrored(ctx context.Context, m *v1alpha1.VolumeMirror, want request.Expand) (v1alpha1.Slice, error) {
	return e.resize(ctx, m, want, e.checkCapacityOfReplicas)
}

// capacityCheck refuses a size for which a volume has no space.
type capacityCheck func(ctx context.Context, v v1alpha1.Slice, size int64) error

// resize takes one step after the other, and the object alone decides each step.
// So it makes no difference how far an earlier call has come.
func (e *Expander) resize(ctx context.Context, v v1alpha1.Slice, want request.Expand, check capacityCheck) (v1alpha1.Slice, error) {
	watch := e.store.WatchVolume(v)
	defer watch.Close()
	for {
		if err := checkExpandable(v, want.Limit); err != nil {
			return nil, err
		}
		if v.GetActualSize() >= max(want.Size, v.GetSize()) {
			return v, nil
		}
		next, err := e.step(ctx, watch, v, want.Size, check)
		if err != nil {
			return nil, err
		}
		v = next
	}
}

// step takes the next step towards a size, and returns the volume's new state.
func (e *Expander) step(ctx context.Context, watch *volumeWatch, v v1alpha1.Slice, size int64, check capacityCheck) (v1alpha1.Slice, error) {
	allocated := v.GetActualSize()
	if allocated >= size {
		// An earlier call asked for more, and nobody waits for that any more.
		return e.setSize(ctx, v, allocated)
	}
	if v.GetSize() != size {
		if err := check(ctx, v, size); err != nil {
			return nil, err
		}
		return e.setSize(ctx, v, size)
	}
	refused := expansionRefusal(v)
	if refused == nil {
		return awaitExpansion(ctx, watch, v)
	}
	v, err := e.setSize(ctx, v, allocated)
	if err != nil {
		return nil, err
	}
	if withdrawn := v.GetSize() == allocated; withdrawn {
		return nil, refused
	}
	return v, nil
}

func (e *Expander) setSize(ctx context.Context, v v1alpha1.Slice, size int64) (v1alpha1.Slice, error) {
	action := fmt.Sprintf("set size of %s %s from %d to %d bytes", v.GetReference().Kind, v.GetName(), v.GetSize(), size)
	return e.store.PatchVolume(ctx, v, action, func(changed v1alpha1.Slice) { changed.SetSize(size) })
}

// checkCapacity refuses an expansion for which the drive or pool has no space, before anything is changed.
// Only distort-agent can tell whether a drive's free space lies behind the partition.
func (e *Expander) checkCapacity(ctx context.Context, v v1alpha1.Slice, size int64) error {
	where, free, known, err := e.inventory.Free(ctx, v)
	if err != nil || !known {
		return err
	}
	takenAfter, err := inventory.Taken(v, size)
	if err != nil {
		return fmt.Errorf("%w: %w", request.ErrOutOfRange, err)
	}
	takenNow, err := inventory.Taken(v, max(v.GetSize(), v.GetActualSize()))
	if err != nil {
		return err
	}
	if more := takenAfter - takenNow; more > free {
		return refusal.Newf(refusal.ErrNoCapacityToExpand, "%d bytes more are wanted, %s of node %s has %d free", more, where, v.GetTargetNode(), free)
	}
	return nil
}

// checkCapacityOfReplicas is checkCapacity for each replica of a mirror, unless the replicas may move to expand.
func (e *Expander) checkCapacityOfReplicas(ctx context.Context, mirror v1alpha1.Slice, size int64) error {
	if v1alpha1.PlacementOf(mirror).MoveToExpand {
		return nil
	}
	replicas, err := e.store.Layout(mirror).Replicas(ctx)
	if err != nil {
		return err
	}
	var failures []error
	for _, replica := range replicas {
		failures = append(failures, e.checkCapacity(ctx, replica, size))
	}
	return errors.Join(failures...)
}

// checkExpandable refuses a volume that no expansion can help. A limit of 0 means none.
func checkExpandable(v v1alpha1.Slice, limit int64) error {
	allocated := v.GetActualSize()
	header := v1alpha1.SecurityOf(v).Overhead()
	switch {
	case v1alpha1.Deleting(v):
		return refusal.Newf(refusal.ErrState, "the volume is being deleted")
	case v.IsImported():
		return refusal.Newf(refusal.ErrState, "the volume was imported, and keeps its size")
	case allocated == 0:
		return refusal.Newf(refusal.ErrNotYet, "the volume is not created yet: %s", progress.Volume(v))
	case limit > 0 && allocated > limit:
		return refusal.Newf(request.ErrOutOfRange, "the volume has %d bytes, more than limit_bytes %d", allocated-header, limit-header)
	}
	if _, err := isProvisioned(v); err != nil {
		return refusal.Newf(refusal.ErrState, "the volume is not healthy: %v", err)
	}
	return nil
}

// awaitExpansion waits until the volume has the size that its spec asks for, or distort-agent has refused that size.
func awaitExpansion(ctx context.Context, watch *volumeWatch, asked v1alpha1.Slice) (v1alpha1.Slice, error) {
	answered := func(v v1alpha1.Slice) (bool, error) {
		if err := checkExpandable(v, 0); err != nil {
			return false, err
		}
		if v.GetSize() != asked.GetSize() {
			return false, refusal.Newf(refusal.ErrBusy, "another call has set the size to %d bytes meanwhile", v.GetSize())
		}
		return v.GetActualSize() >= v.GetSize() || expansionRefusal(v) != nil, nil
	}
	return watch.UntilAnswered(ctx, asked, answered, progress.Expansion)
}

// expansionRefusal returns distort-agent's final refusal of the size that the spec now asks for, or nil if there is none.
func expansionRefusal(v v1alpha1.Slice) error {
	if v.GetSize() <= v.GetActualSize() {
		return nil
	}
	c := falseCondition(v, v1alpha1.ConditionResized, v1alpha1.ReasonGrowthNoSpace)
	if c == nil || c.ObservedGeneration != v.GetGeneration() {
		return nil
	}
	return refusal.Newf(refusal.ErrNoCapacityToExpand, "%s", c.Message)
}
