package metrics

import (
	"context"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// unclaimedAfter is how long a volume may be without a PersistentVolume before it
// counts: external-provisioner makes one as soon as CreateVolume answers, and asks
// again while that fails.
const unclaimedAfter = 15 * time.Minute

var unclaimed = prometheus.NewDesc("distort_manager_volumes_without_persistent_volume",
	"Orphans: volumes that take space, are not being deleted, and have had no PersistentVolume for a quarter of an hour.", nil, nil)

// countUnclaimed counts the volumes whose claim went away while they were made, or
// whose provisioner ended before it made the PersistentVolume.
func countUnclaimed(ctx context.Context, cache client.Reader, now time.Time) (int, error) {
	var persistent corev1.PersistentVolumeList
	var partitions v1alpha1.NVMePartitionList
	var volumes v1alpha1.VolumeList
	for _, list := range []client.ObjectList{&persistent, &partitions, &volumes} {
		if err := cache.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil {
			return 0, err
		}
	}
	claimed := map[types.UID]bool{}
	for i := range persistent.Items {
		csi := persistent.Items[i].Spec.CSI
		if csi == nil || csi.Driver != v1alpha1.DriverName {
			continue
		}
		if h, err := handle.Parse(csi.VolumeHandle); err == nil {
			claimed[types.UID(h.UID)] = true
		}
	}
	count := 0
	look := func(s v1alpha1.Slice) {
		if !claimed[s.GetUID()] && !v1alpha1.Deleting(s) && now.Sub(s.GetCreationTimestamp().Time) >= unclaimedAfter {
			count++
		}
	}
	for i := range partitions.Items {
		look(&partitions.Items[i])
	}
	for i := range volumes.Items {
		if volumes.Items[i].Spec.Provenance != v1alpha1.ProvenanceImported {
			look(&volumes.Items[i])
		}
	}
	return count, nil
}
