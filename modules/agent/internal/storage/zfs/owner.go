package zfs

import (
	"context"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Owner decides which pools this node may change: only while the imported pools are exactly those that
// its StorageNode declares. A pool of another node, another pool of the same name, or a missing one
// stops every change.
type Owner struct {
	// Client reads from a cache that has the StorageNode of this node.
	Client   client.Reader
	NodeName string
	ZFS      *Manager
}

// Pool returns the pool with this GUID, if it is one of the node's and ZFS calls
// it usable. Errors: storage.ErrNotOwned, ErrMismatch, ErrNoPool,
// ErrSuspended, ErrReadOnly, ErrUnhealthy.
func (o *Owner) Pool(ctx context.Context, guid v1alpha1.PoolGUID) (Pool, error) {
	n := &v1alpha1.StorageNode{}
	switch err := o.Client.Get(ctx, client.ObjectKey{Name: o.NodeName}, n); {
	case apierrors.IsNotFound(err):
		return Pool{}, fmt.Errorf("%w: there is no StorageNode %s that declares pool %s", storage.ErrNotOwned, o.NodeName, guid)
	case err != nil:
		return Pool{}, fmt.Errorf("read StorageNode %s: %w", o.NodeName, err)
	case !slices.Contains(n.Spec.AuthoritativePoolGUIDs, guid):
		return Pool{}, fmt.Errorf("%w: StorageNode %s does not declare pool %s", storage.ErrNotOwned, o.NodeName, guid)
	}
	pools, err := o.ZFS.Pools(ctx)
	if err != nil {
		return Pool{}, err
	}
	at := slices.IndexFunc(pools, func(p Pool) bool { return p.GUID == string(guid) })
	err = Authorize(Declared(n), pools)
	switch {
	case err != nil && at < 0:
		return Pool{}, fmt.Errorf("%w: %w", ErrNoPool, err)
	case err != nil:
		return Pool{}, err
	}
	pools[at].OvercommitRatio = n.Spec.OvercommitRatio
	return pools[at], pools[at].Usable()
}

// Declared returns the GUIDs of the pools that a StorageNode declares.
func Declared(n *v1alpha1.StorageNode) []string {
	var out []string
	for _, guid := range n.Spec.AuthoritativePoolGUIDs {
		out = append(out, string(guid))
	}
	return out
}
