package store

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// CopyOf returns the name of the replicated volume's snapshot of which a Snapshot is one copy.
// The name is empty for the Snapshot of a plain volume.
func CopyOf(s *v1alpha1.Snapshot) string {
	parent, _ := v1alpha1.ReplicaOf(s)
	return parent.Name
}

// CachedCopies lists the copies of the snapshot with this name from the cache.
func (s *Store) CachedCopies(ctx context.Context, name string) ([]v1alpha1.Snapshot, error) {
	var list v1alpha1.SnapshotList
	err := s.Client.List(ctx, &list, client.MatchingFields{indexCopyOf: name})
	return list.Items, err
}
