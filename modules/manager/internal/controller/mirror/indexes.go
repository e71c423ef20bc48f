package mirror

import (
	"context"
	"fmt"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

// These are the names of the cache's indexes.
const (
	// byMirror finds replicas by the handle of their mirror.
	byMirror = "mirror"
	// byAwaitedSource finds the snapshots and clones that are not taken yet, by the UID of their source.
	byAwaitedSource = "awaitedSource"
	// byRelative finds mirrors by the storage nodes and the UIDs of their replicas, and by their view.AwaitedSource.
	byRelative = "relative"
	// byRebuildingNode finds mirrors by their view.RebuildingNodes.
	byRebuildingNode = "rebuildingNode"
	// byVolumeOfNode finds the attachments that are named after their node, by the UID of their volume.
	byVolumeOfNode = "volumeOfNode"
)

func addIndexes(ctx context.Context, indexer client.FieldIndexer) error {
	var (
		partition = &v1alpha1.NVMePartition{}
		volume    = &v1alpha1.Volume{}
		mirror    = &v1alpha1.VolumeMirror{}
		snapshot  = &v1alpha1.Snapshot{}
	)
	indexes := []struct {
		name  string
		keys  client.IndexerFunc
		kinds []client.Object
	}{
		{byMirror, mirrorKeys, []client.Object{partition, volume}},
		{byAwaitedSource, awaitedSourceKeys, []client.Object{partition, volume, mirror, snapshot}},
		{byRelative, relativeKeys, []client.Object{mirror}},
		{byRebuildingNode, rebuildingNodeKeys, []client.Object{mirror}},
		{byVolumeOfNode, volumeOfNodeKeys, []client.Object{&v1alpha1.NVMeVolumeAttachment{}}},
	}
	for _, index := range indexes {
		for _, kind := range index.kinds {
			if err := indexer.IndexField(ctx, kind, index.name, index.keys); err != nil {
				return fmt.Errorf("index %T by %s: %w", kind, index.name, err)
			}
		}
	}
	return nil
}

func mirrorKeys(o client.Object) []string {
	if mirror, owned := v1alpha1.ReplicaOf(o); owned {
		return []string{mirror.String()}
	}
	return nil
}

func awaitedSourceKeys(o client.Object) []string {
	if v1alpha1.Deleting(o) {
		return nil
	}
	switch o := o.(type) {
	case *v1alpha1.Snapshot:
		// A restored snapshot is only looked for, and may have expired since its backup.
		if o.Status.BackendGUID == "" && !v1alpha1.Restored(o) {
			return []string{string(o.Spec.Source.UID)}
		}
	case v1alpha1.Slice:
		source := o.GetSource().Volume
		if source == nil {
			return nil
		}
		if !v1alpha1.MayHoldData(o) && !view.CopiedByMirror(o) {
			return []string{string(source.UID)}
		}
	}
	return nil
}

func relativeKeys(o client.Object) []string {
	m := o.(*v1alpha1.VolumeMirror)
	var keys []string
	if source, awaited := view.AwaitedSource(m); awaited {
		keys = append(keys, source.String())
	}
	for _, r := range m.Status.Replicas {
		keys = append(keys, r.Node, string(r.UID))
	}
	return keys
}

func rebuildingNodeKeys(o client.Object) []string {
	return view.RebuildingNodes(o.(*v1alpha1.VolumeMirror))
}

func volumeOfNodeKeys(o client.Object) []string {
	a := o.(*v1alpha1.NVMeVolumeAttachment)
	uid := string(a.Spec.VolumeRef.UID)
	if a.Name == identity.AttachmentName(uid) {
		return nil
	}
	return []string{uid}
}

// relatedMirrors returns a request for each mirror that the index byRelative has under this key.
func relatedMirrors(ctx context.Context, cache client.Reader, relative string) []ctrl.Request {
	var list v1alpha1.VolumeMirrorList
	if err := cache.List(ctx, &list, client.MatchingFields{byRelative: relative}, client.UnsafeDisableDeepCopy); err != nil {
		log.FromContext(ctx).Error(err, "replicated volumes are not reconciled", "of", relative)
	}
	var requests []ctrl.Request
	for i := range list.Items {
		requests = append(requests, ctrl.Request{NamespacedName: client.ObjectKeyFromObject(&list.Items[i])})
	}
	return requests
}
