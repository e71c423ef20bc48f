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

// Owner decides which pools this node may use: those whose GUID its StorageNode declares. Any other pool is
// never touched, whatever its name, and a pool that is missing affects only its own volumes.
type Owner struct {
	// Client reads from a cache that has the StorageNode of this node.
	Client   client.Reader
	NodeName string
	ZFS      *Manager
}

// Pool returns the pool with this GUID, if it is one of the node's and ZFS calls
// it usable. Errors: storage.ErrNotOwned, ErrNoPool,
// ErrSuspended, ErrReadOnly, ErrUnhealthy.
func (o *Owner) Pool(ctx context.Context, guid v1alpha1.PoolGUID) (Pool, error) {
	n, err := o.storageNode(ctx)
	if err != nil {
		return Pool{}, err
	}
	if !slices.Contains(n.Spec.AuthoritativePoolGUIDs, guid) {
		return Pool{}, fmt.Errorf("%w: StorageNode %s does not declare pool %s", storage.ErrNotOwned, o.NodeName, guid)
	}
	pools, err := o.ZFS.Pools(ctx)
	if err != nil {
		return Pool{}, err
	}
	p, err := Select(string(guid), Declared(n), pools)
	if err != nil {
		return Pool{}, err
	}
	p.OvercommitRatio = n.Spec.OvercommitRatio
	return p, p.Usable()
}

func (o *Owner) storageNode(ctx context.Context) (*v1alpha1.StorageNode, error) {
	n := &v1alpha1.StorageNode{}
	switch err := o.Client.Get(ctx, client.ObjectKey{Name: o.NodeName}, n); {
	case apierrors.IsNotFound(err):
		return nil, fmt.Errorf("%w: there is no StorageNode %s that declares pools", storage.ErrNotOwned, o.NodeName)
	case err != nil:
		return nil, fmt.Errorf("read StorageNode %s: %w", o.NodeName, err)
	}
	return n, nil
}

// Declared returns the GUIDs of the pools that a StorageNode declares.
func Declared(n *v1alpha1.StorageNode) []string {
	var out []string
	for _, guid := range n.Spec.AuthoritativePoolGUIDs {
		out = append(out, string(guid))
	}
	return out
}
