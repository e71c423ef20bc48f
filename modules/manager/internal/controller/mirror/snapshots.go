package mirror

import (
	"context"
	"errors"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/gather"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/whatif"
)

// reasonSnapshotStays is that of the event on a snapshot whose drive or pool is being given up.
const reasonSnapshotStays = "SnapshotLeftBehind"

// warnEvacuated reconciles an evacuatedPlace.
func (r *Reconciler) warnEvacuated(ctx context.Context, place ctrl.Request) (ctrl.Result, error) {
	return ctrl.Result{}, r.warnSnapshots(ctx, place.Name, func(source v1alpha1.Slice) string {
		why, _ := r.evacuated(ctx, source) // the cache has just answered
		return why
	})
}

// warnReplaced warns when a replica that is away has just got a replacement, which will not have its snapshots.
func (r *Reconciler) warnReplaced(ctx context.Context, p *plan, base *v1alpha1.VolumeMirror) (err error) {
	for _, next := range p.members() {
		if old := p.Status.Replica(next.Replaces); old != nil && old.AwaySince != nil && base.Status.Replica(next.Name) == nil {
			err = errors.Join(err, r.warnSnapshots(ctx, old.Node, func(source v1alpha1.Slice) string {
				if source.GetName() != old.Name {
					return ""
				}
				return "its replica is unavailable and is being replaced"
			}))
		}
	}
	return err
}

// warnSnapshots puts an event on the snapshots at a place, and on their VolumeSnapshots. givenUp returns the reason
// for the replica that one was taken of, or nothing.
func (r *Reconciler) warnSnapshots(ctx context.Context, place string, givenUp func(v1alpha1.Slice) string) error {
	var (
		snapshots v1alpha1.SnapshotList
		targets   v1alpha1.RDMAStorageNodeList
		owners    v1alpha1.StorageNodeList
		claims    v1alpha1.NVMeDeviceClaimList
		devices   v1alpha1.NVMeDeviceList
	)
	replicas, err := gather.Replicas(ctx, r.Client)
	for _, list := range []client.ObjectList{&snapshots, &targets, &owners, &claims, &devices} {
		err = errors.Join(err, r.Client.List(ctx, list, client.UnsafeDisableDeepCopy))
	}
	if err != nil {
		return err
	}
	inventory := &gather.Inventory{Snapshots: snapshots.Items, Targets: targets.Items, Owners: owners.Items, Claims: claims.Items, Devices: devices.Items}
	for _, c := range whatif.Copies(inventory, replicas, place) {
		// Only in a pool can a snapshot outlive the object of its source.
		var source v1alpha1.Slice = &v1alpha1.Volume{Spec: v1alpha1.VolumeSpec{OwnerNode: c.Spec.NodeName}}
		if i := slices.IndexFunc(replicas, func(v v1alpha1.Slice) bool { return v.GetName() == c.Spec.Source.Name }); i >= 0 {
			source = replicas[i]
		}
		if why := givenUp(source); why != "" {
			for _, o := range r.concernedBy(ctx, c.Snapshot) {
				r.Recorder.Eventf(o, nil, corev1.EventTypeWarning, reasonSnapshotStays, "Replicate",
					"The snapshot stays on node %s, although %s; %s", c.Spec.NodeName, why, c.Consequence())
			}
		}
	}
	return nil
}

// concernedBy are a Snapshot and its VolumeSnapshot, if that can be read.
func (r *Reconciler) concernedBy(ctx context.Context, s *v1alpha1.Snapshot) []runtime.Object {
	ref := &corev1.ObjectReference{APIVersion: "snapshot.storage.k8s.io/v1", Kind: "VolumeSnapshot"}
	ref.Namespace, ref.Name, _ = strings.Cut(s.Annotations[v1alpha1.RequestedByAnnotation], "/")
	o := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: ref.APIVersion, Kind: ref.Kind}}
	if ref.Name == "" || r.Live.Get(ctx, client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}, o) != nil {
		return []runtime.Object{s}
	}
	ref.UID = o.UID
	return []runtime.Object{s, ref}
}
