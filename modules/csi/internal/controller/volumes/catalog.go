package volumes

import (
	"context"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/inventory"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// Description is a volume as the driver describes it to its callers.
type Description struct {
	Handle handle.Handle
	// Bytes is how many bytes the volume's user has.
	Bytes int64
	// Domains are the network domains from which the volume is reached.
	Domains eligibility.Domains
	// Nodes have, get or lose access to the volume. Provisioner.Create leaves them out.
	Nodes []string
}

// Catalog describes volumes and their health.
type Catalog struct {
	store     *store.Store
	inventory *inventory.Inventory
}

// NewCatalog returns a Catalog.
func NewCatalog(s *store.Store, inv *inventory.Inventory) *Catalog {
	return &Catalog{store: s, inventory: inv}
}

// Get describes one volume. If shared is true, it describes the volume as the clients of its NFS server know it.
func (c *Catalog) Get(ctx context.Context, h handle.Handle, shared bool) (Description, error) {
	v, err := c.store.ExistingVolume(ctx, h)
	if err != nil {
		return Description{}, err
	}
	plain, err := c.describe(ctx, v)
	if err != nil {
		return Description{}, err
	}
	if shared {
		return c.describeShared(ctx, plain)
	}
	return plain, nil
}

// List describes a page of volumes, oldest first, and returns the token of the next page.
func (c *Catalog) List(ctx context.Context, page request.Page) (listed []Description, next string, err error) {
	candidates, err := c.listable(ctx, page)
	if err != nil {
		return nil, "", err
	}
	candidates, next = store.CutPage(candidates, page)
	for i, v := range candidates {
		entries, err := c.entriesOf(ctx, v)
		if err != nil {
			return nil, "", err
		}
		// A token cannot point between the two handles of a volume, so a page of one entry has only the last of them.
		if page.Max == 1 {
			entries = entries[len(entries)-1:]
		}
		if page.Max > 0 && len(listed)+len(entries) > page.Max {
			return listed, store.PositionOf(candidates[i-1]).String(), nil
		}
		listed = append(listed, entries...)
	}
	return listed, next, nil
}

// listable returns the volumes of this page and of later pages, in no order. It leaves out
// the volumes that are still being created, since no caller was told of them.
func (c *Catalog) listable(ctx context.Context, page request.Page) ([]v1alpha1.Slice, error) {
	all, err := c.store.ListVolumes(ctx)
	if err != nil {
		return nil, err
	}
	var listable []v1alpha1.Slice
	for _, v := range all {
		created := v.IsCarved() && !model.Of(v).Filling()
		if !created || v1alpha1.OnlySnapshotsRemain(v) {
			continue
		}
		if store.PositionOf(v).Compare(page.After) > 0 {
			listable = append(listable, v)
		}
	}
	return listable, nil
}

// entriesOf describes a volume by its plain handle, and also by its shared handle if it has clients.
// external-attacher repeats the publish of each node that is not listed under the ID of its PersistentVolume.
func (c *Catalog) entriesOf(ctx context.Context, v v1alpha1.Slice) ([]Description, error) {
	plain, err := c.describe(ctx, v)
	if err != nil {
		return nil, err
	}
	shared, err := c.describeShared(ctx, plain)
	if err != nil {
		return nil, err
	}
	if len(shared.Nodes) == 0 {
		return []Description{plain}, nil
	}
	return []Description{plain, shared}, nil
}

func (c *Catalog) describe(ctx context.Context, v v1alpha1.Slice) (Description, error) {
	domains, err := c.inventory.Domains(ctx, v)
	if err != nil {
		return Description{}, err
	}
	nodes, err := c.store.Layout(v).PublishedNodes(ctx)
	if err != nil {
		return Description{}, err
	}
	return Description{Handle: model.HandleOf(v), Bytes: store.UsableBytes(v), Domains: domains, Nodes: nodes}, nil
}

// describeShared turns the description of a volume into that of its shared handle.
func (c *Catalog) describeShared(ctx context.Context, plain Description) (Description, error) {
	clients, err := c.store.ClientsOf(ctx, plain.Handle)
	if err != nil {
		return Description{}, err
	}
	return Description{Handle: store.Shared(plain.Handle), Bytes: plain.Bytes, Domains: plain.Domains, Nodes: store.NodesOf(clients)}, nil
}
