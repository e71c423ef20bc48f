package store

import (
	"context"
	"fmt"
	"slices"

	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
	"github.com/distort-io/distort/modules/csi/internal/features"
)

// Node is what a CSINode says of this driver on a node.
type Node struct {
	ID string
	// MaxVolumes is nil if the node has no limit.
	MaxVolumes *int32
	// PublicKey is empty for a node that cannot authenticate.
	PublicKey v1alpha1.PublicKey
	// HasTarget is false if the kernel has no module nvmet.
	HasTarget bool

	// These are the features that the node's plugin announces.
	UniqueNQNs, Mirrors, Migrates, Quiesces, Shares, Relays bool
}

// Node reads a node's CSINode, and refuses a node on which the driver does not run.
func (s *Store) Node(ctx context.Context, nodeID string) (*Node, error) {
	n := &storagev1.CSINode{}
	if err := s.Client.Get(ctx, types.NamespacedName{Name: nodeID}, n); client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("read CSINode %s: %w", nodeID, err)
	}
	i := slices.IndexFunc(n.Spec.Drivers, func(d storagev1.CSINodeDriver) bool {
		return d.Name == v1alpha1.DriverName && d.NodeID == nodeID
	})
	if i < 0 {
		return nil, refusal.Newf(refusal.ErrNotFound, "node %s: no CSINode says that driver %s runs there", nodeID, v1alpha1.DriverName)
	}
	node := &Node{
		ID:         nodeID,
		PublicKey:  features.PublicKey(n),
		HasTarget:  !features.Has(n, v1alpha1.FeatureNoTarget),
		UniqueNQNs: features.Has(n, v1alpha1.FeatureUniqueNQNs),
		Mirrors:    features.Has(n, v1alpha1.FeatureMirror),
		Migrates:   features.Has(n, v1alpha1.FeatureMigration),
		Quiesces:   features.Has(n, v1alpha1.FeatureQuiesce),
		Shares:     features.Has(n, v1alpha1.FeatureSharedVolumes),
		Relays:     features.Has(n, v1alpha1.FeatureRelay),
	}
	if allocatable := n.Spec.Drivers[i].Allocatable; allocatable != nil {
		node.MaxVolumes = allocatable.Count
	}
	return node, nil
}
