package mirror

import (
	"context"
	"errors"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/gather"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/whatif"
)

// reasonSnapshotStays is the reason of the event on a snapshot whose drive or pool is being given up.
const reasonSnapshotStays = "SnapshotLeftBehind"

// snapshotWarner records events on the snapshots that stay behind when their replica is given up.
type snapshotWarner struct {
	cache    client.Reader
	live     client.Reader
	recorder events.EventRecorder
}

func (r *Reconciler) snapshotWarner() snapshotWarner {
	return snapshotWarner{cache: r.Client, live: r.Live, recorder: r.Recorder}
}

// warnEvacuated warns of the snapshots at the evacuated place that the request names.
func (w snapshotWarner) warnEvacuated(ctx context.Context, place ctrl.Request) (ctrl.Result, error) {
	err := w.warn(ctx, place.Name, func(source v1alpha1.Slice) (string, bool) {
		evacuation, _ := readEvacuation(ctx, w.cache, source) // The cache has just answered.
		return string(evacuation), evacuation != view.NotEvacuated
	})
	return ctrl.Result{}, err
}

// warnReplaced warns when a replica that is away has just got a replacement, which will not have its snapshots.
func (w snapshotWarner) warnReplaced(ctx context.Context, v *view.Volume, before *v1alpha1.VolumeMirror) error {
	var failures []error
	for _, next := range v.NotRemoving() {
		if justAdded := before.Status.Replica(next.Status.Name) == nil; !justAdded {
			continue
		}
		old, listed := next.Replaced()
		if !listed || old.Status.AwaySince == nil {
			continue
		}
		err := w.warn(ctx, old.Status.Node, func(source v1alpha1.Slice) (string, bool) {
			return "its replica is unavailable and is being replaced", source.GetName() == old.Status.Name
		})
		failures = append(failures, err)
	}
	return errors.Join(failures...)
}

// warn puts an event on the snapshots at a place, and on their VolumeSnapshots. It asks givenUp whether the replica
// that a snapshot was taken of is being given up, and why.
func (w snapshotWarner) warn(ctx context.Context, place string, givenUp func(source v1alpha1.Slice) (why string, is bool)) error {
	replicas, replicasErr := gather.Replicas(ctx, w.cache)
	inventory, inventoryErr := w.inventory(ctx)
	if err := errors.Join(replicasErr, inventoryErr); err != nil {
		return err
	}
	for _, c := range whatif.Copies(inventory, replicas, place) {
		why, is := givenUp(sourceOf(c.Snapshot, replicas))
		if !is {
			continue
		}
		for _, o := range w.regarding(ctx, c.Snapshot) {
			w.recorder.Eventf(o, nil, corev1.EventTypeWarning, reasonSnapshotStays, "Replicate",
				"The snapshot stays on node %s, although %s; %s", c.Spec.NodeName, why, c.Consequence())
		}
	}
	return nil
}

// inventory reads the objects that whatif.Copies needs besides the replicas.
func (w snapshotWarner) inventory(ctx context.Context) (*gather.Inventory, error) {
	var (
		snapshots v1alpha1.SnapshotList
		targets   v1alpha1.RDMAStorageNodeList
		owners    v1alpha1.StorageNodeList
		claims    v1alpha1.NVMeDeviceClaimList
		devices   v1alpha1.NVMeDeviceList
		err       error
	)
	for _, list := range []client.ObjectList{&snapshots, &targets, &owners, &claims, &devices} {
		err = errors.Join(err, w.cache.List(ctx, list, client.UnsafeDisableDeepCopy))
	}
	if err != nil {
		return nil, err
	}
	return &gather.Inventory{Snapshots: snapshots.Items, Targets: targets.Items, Owners: owners.Items, Claims: claims.Items, Devices: devices.Items}, nil
}

// sourceOf returns the replica that a snapshot was taken of. Only in a pool can a snapshot outlive the object of its
// source, so a Volume on the snapshot's node stands in for a source that is gone.
func sourceOf(s *v1alpha1.Snapshot, replicas []v1alpha1.Slice) v1alpha1.Slice {
	for _, replica := range replicas {
		if replica.GetName() == s.Spec.Source.Name {
			return replica
		}
	}
	return &v1alpha1.Volume{Spec: v1alpha1.VolumeSpec{OwnerNode: s.Spec.NodeName}}
}

// regarding returns the objects that get the event: a Snapshot, and its VolumeSnapshot if that can be read.
func (w snapshotWarner) regarding(ctx context.Context, s *v1alpha1.Snapshot) []runtime.Object {
	ref := &corev1.ObjectReference{APIVersion: "snapshot.storage.k8s.io/v1", Kind: "VolumeSnapshot"}
	ref.Namespace, ref.Name, _ = strings.Cut(s.Annotations[v1alpha1.RequestedByAnnotation], "/")
	if ref.Name == "" {
		return []runtime.Object{s}
	}
	o := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: ref.APIVersion, Kind: ref.Kind}}
	if err := w.live.Get(ctx, client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}, o); err != nil {
		return []runtime.Object{s}
	}
	ref.UID = o.UID
	return []runtime.Object{s, ref}
}
