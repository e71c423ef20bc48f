package objects

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Names of the Indexes.
const (
	attachmentsByVolume = "spec.volumeRef.uid"
	byDrive             = "spec.parentDeviceSerialNumber"
	bySource            = "spec.source.uid"
	byGroup             = "spec.group.id"
)

// Index is one index of a cache.
type Index struct {
	Object client.Object
	Field  string
	Keys   client.IndexerFunc
}

// Indexes are those that every cache must have which this package reads: with them a
// lookup does not grow with the number of objects on the node.
func Indexes() []Index {
	return []Index{
		{&v1alpha1.NVMeVolumeAttachment{}, attachmentsByVolume, func(o client.Object) []string {
			return []string{string(o.(*v1alpha1.NVMeVolumeAttachment).Spec.VolumeRef.UID)}
		}},
		{&v1alpha1.NVMePartition{}, byDrive, func(o client.Object) []string {
			return []string{model.StorageOf(o.(v1alpha1.Slice)).Serial}
		}},
		{&v1alpha1.Snapshot{}, bySource, func(o client.Object) []string { return []string{string(o.(*v1alpha1.Snapshot).Spec.Source.UID)} }},
		{&v1alpha1.Snapshot{}, byGroup, func(o client.Object) []string {
			if group := o.(*v1alpha1.Snapshot).Spec.Group; group != nil {
				return []string{group.ID}
			}
			return nil
		}},
		{&v1alpha1.NVMePartition{}, bySource, awaitedSource},
		{&v1alpha1.Volume{}, bySource, awaitedSource},
	}
}

// AddIndexes gives a cache the Indexes.
func AddIndexes(ctx context.Context, cache client.FieldIndexer) error {
	for _, index := range Indexes() {
		if err := cache.IndexField(ctx, index.Object, index.Field, index.Keys); err != nil {
			return fmt.Errorf("index %T by %s: %w", index.Object, index.Field, err)
		}
	}
	return nil
}

// awaitedSource is the UID of the source of a volume that is not created yet.
func awaitedSource(o client.Object) []string {
	s := o.(v1alpha1.Slice)
	switch from := s.GetSource(); {
	case v1alpha1.MayHoldData(s):
	case from.Snapshot != nil:
		return []string{string(from.Snapshot.UID)}
	case from.Volume != nil:
		return []string{string(from.Volume.UID)}
	}
	return nil
}

// OnDrive returns the partitions that are placed on the drive with this serial number, without
// copying them; callers must not modify them.
func OnDrive(ctx context.Context, cache client.Reader, serial string) ([]v1alpha1.NVMePartition, error) {
	var all v1alpha1.NVMePartitionList
	if err := cache.List(ctx, &all, client.MatchingFields{byDrive: serial}, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list partitions of drive %q: %w", serial, err)
	}
	return all.Items, nil
}

// Snapshots returns those of the volume with this UID, taken or not, by name.
func Snapshots(ctx context.Context, cache client.Reader, of types.UID) ([]v1alpha1.Snapshot, error) {
	return snapshotsBy(ctx, cache, bySource, string(of))
}

// Group returns the Snapshots of the group with this ID, by name.
func Group(ctx context.Context, cache client.Reader, id string) ([]v1alpha1.Snapshot, error) {
	return snapshotsBy(ctx, cache, byGroup, id)
}

func snapshotsBy(ctx context.Context, cache client.Reader, index, key string) ([]v1alpha1.Snapshot, error) {
	var all v1alpha1.SnapshotList
	if err := cache.List(ctx, &all, client.MatchingFields{index: key}); err != nil {
		return nil, fmt.Errorf("list snapshots with %s %s: %w", index, key, err)
	}
	slices.SortFunc(all.Items, func(a, b v1alpha1.Snapshot) int { return strings.Compare(a.Name, b.Name) })
	return all.Items, nil
}

// Awaiting names the volumes that are yet to be created from the snapshot or volume with this
// UID, in order.
func Awaiting(ctx context.Context, cache client.Reader, source types.UID) ([]string, error) {
	all, err := Volumes(ctx, cache, client.MatchingFields{bySource: string(source)})
	var names []string
	for _, s := range all {
		names = append(names, s.GetName())
	}
	slices.Sort(names)
	return names, err
}

// CreatedOrDeleted passes the events in which a volume or snapshot was created on its storage, or
// its object was deleted.
func CreatedOrDeleted() predicate.Predicate {
	created := func(o client.Object) bool {
		if s, ok := o.(*v1alpha1.Snapshot); ok {
			return s.Status.BackendGUID != ""
		}
		return o.(v1alpha1.Slice).IsCarved()
	}
	return predicate.Funcs{
		CreateFunc:  func(event.CreateEvent) bool { return false },
		UpdateFunc:  func(e event.UpdateEvent) bool { return created(e.ObjectOld) != created(e.ObjectNew) },
		GenericFunc: func(event.GenericEvent) bool { return false },
	}
}
