package snapshots

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// Catalog finds snapshots.
type Catalog struct{ store *store.Store }

// NewCatalog returns a Catalog.
func NewCatalog(s *store.Store) Catalog { return Catalog{store: s} }

// Objects returns the objects of a snapshot, the ready ones first. Without an error there is at least one.
func (c Catalog) Objects(ctx context.Context, h handle.Handle) ([]*v1alpha1.Snapshot, error) {
	notFound := refusal.Newf(refusal.ErrNotFound, "snapshot %s does not exist", h)
	if h.Kind == handle.MirrorSnapshot {
		copies, err := c.copies(ctx, h.Name)
		if err != nil {
			return nil, err
		}
		copies = slices.DeleteFunc(copies, func(o *v1alpha1.Snapshot) bool { return HandleOf(o) != h })
		if len(copies) == 0 {
			return nil, notFound
		}
		return copies, nil
	}
	o, _, err := c.find(ctx, h)
	if err != nil {
		return nil, err
	}
	if o == nil {
		return nil, notFound
	}
	return []*v1alpha1.Snapshot{o}, nil
}

// List returns a page of the snapshots that have been taken, oldest first, and the token of the next page.
// The objects are the cache's own and must not be changed.
func (c Catalog) List(ctx context.Context, want request.ListSnapshots) (listed []*v1alpha1.Snapshot, next string, err error) {
	var all v1alpha1.SnapshotList
	if err := c.store.Client.List(ctx, &all, client.UnsafeDisableDeepCopy); err != nil {
		return nil, "", fmt.Errorf("list Snapshots: %w", err)
	}
	// Of the copies of one snapshot, the oldest is listed.
	oldest := map[handle.Handle]*v1alpha1.Snapshot{}
	for i := range all.Items {
		o := &all.Items[i]
		if !isListed(o, want) {
			continue
		}
		h := HandleOf(o)
		if oldest[h] == nil || store.PositionOf(o).Compare(store.PositionOf(oldest[h])) < 0 {
			oldest[h] = o
		}
	}
	listed, next = store.CutPage(slices.Collect(maps.Values(oldest)), want.Page)
	return listed, next, nil
}

func isListed(o *v1alpha1.Snapshot, want request.ListSnapshots) bool {
	h := HandleOf(o)
	switch {
	case want.Nothing, o.Status.BackendGUID == "":
		return false
	case h.Kind == handle.MirrorSnapshot && v1alpha1.Deleting(o):
		return false
	case want.Snapshot != nil && *want.Snapshot != h:
		return false
	case want.Source != nil && want.Source.UID != SourceOf(o).UID:
		return false
	}
	return true
}

// find returns the Snapshot that a handle names, and reports whether the cache has it.
// The Snapshot is nil if the API server says that it is gone.
func (c Catalog) find(ctx context.Context, h handle.Handle) (o *v1alpha1.Snapshot, cached bool, err error) {
	o, err = c.read(ctx, c.store.Client, h)
	if err != nil {
		return nil, false, err
	}
	if o != nil {
		return o, true, nil
	}
	o, err = c.read(ctx, c.store.Live, h)
	return o, false, err
}

func (c Catalog) read(ctx context.Context, reader client.Reader, h handle.Handle) (*v1alpha1.Snapshot, error) {
	o, err := c.store.Snapshots.Get(ctx, reader, h.Name)
	if client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("read Snapshot %s: %w", h.Name, err)
	}
	if string(v1alpha1.OriginalUID(o)) != h.UID {
		return nil, nil
	}
	return o, nil
}

// copies lists the copies of the snapshot with this name that are not being deleted, the ready ones first.
// Only the API server is believed that there are none.
func (c Catalog) copies(ctx context.Context, name string) ([]*v1alpha1.Snapshot, error) {
	candidates, err := c.store.CachedCopies(ctx, name)
	if err == nil && len(candidates) == 0 {
		var all v1alpha1.SnapshotList
		err = c.store.Live.List(ctx, &all)
		candidates = all.Items
	}
	if err != nil {
		return nil, fmt.Errorf("list the copies of snapshot %s: %w", name, err)
	}
	slices.SortFunc(candidates, func(a, b v1alpha1.Snapshot) int { return cmp.Compare(a.Name, b.Name) })
	var ready, others []*v1alpha1.Snapshot
	for i := range candidates {
		o := &candidates[i]
		if store.CopyOf(o) != name || v1alpha1.Deleting(o) {
			continue
		}
		if o.Status.ReadyToUse {
			ready = append(ready, o)
		} else {
			others = append(others, o)
		}
	}
	return append(ready, others...), nil
}
