package restore

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/write"
)

const (
	// deletedSourceAnnotation lets the snapshot of a deleted volume survive a backup. Backup tools skip the deleted
	// NVMePartition, which names the snapshot's drive, so distort-manager recreates it from this annotation.
	//
	//   - Annotation on: Snapshot whose NVMePartition was deleted
	//   - Set by: distort-manager
	//   - Value: the spec of the NVMePartition as JSON
	deletedSourceAnnotation = "storage.distort.io/deleted-source"
	// bySource indexes the Snapshots on drives by the key of their NVMePartition.
	bySource = "restore.source"
)

// Sources lets the snapshots of a deleted NVMePartition survive a backup. That object stays for them, since it names
// their drive and accounts for their capacity, but backup tools skip whatever has a deletion timestamp. So each snapshot
// gets a copy of its spec, from which the object is created and deleted again.
type Sources struct {
	// Client reads from the cache.
	Client client.Client
}

func sourceOf(_ context.Context, o client.Object) []ctrl.Request {
	if ref := o.(*v1alpha1.Snapshot).Spec.Source; ref.Kind == v1alpha1.KindNVMePartition {
		return []ctrl.Request{{NamespacedName: client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}}}
	}
	return nil
}

// SetupWithManager registers the reconciler.
func (r *Sources) SetupWithManager(ctx context.Context, mgr ctrl.Manager) error {
	err := mgr.GetFieldIndexer().IndexField(ctx, &v1alpha1.Snapshot{}, bySource, func(o client.Object) (keys []string) {
		for _, source := range sourceOf(ctx, o) {
			keys = append(keys, source.String())
		}
		return keys
	})
	if err != nil {
		return fmt.Errorf("index snapshots by their source: %w", err)
	}
	concerned := predicate.NewPredicateFuncs(func(o client.Object) bool { return v1alpha1.Deleting(o) || v1alpha1.Restored(o) })
	return ctrl.NewControllerManagedBy(mgr).Named("deleted-sources").For(&v1alpha1.NVMePartition{}, builder.WithPredicates(concerned)).
		Watches(&v1alpha1.Snapshot{}, handler.EnqueueRequestsFromMapFunc(sourceOf)).Complete(r)
}

// Reconcile implements reconcile.Reconciler.
func (r *Sources) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	source, snapshots := &v1alpha1.NVMePartition{}, &v1alpha1.SnapshotList{}
	err := errors.Join(client.IgnoreNotFound(r.Client.Get(ctx, req.NamespacedName, source)), r.Client.List(ctx, snapshots, client.MatchingFields{bySource: req.String()}))
	own := slices.DeleteFunc(snapshots.Items, func(s v1alpha1.Snapshot) bool {
		return v1alpha1.Deleting(&s) || source.UID != "" && s.Spec.Source != source.GetReference()
	})
	saved := slices.IndexFunc(own, func(s v1alpha1.Snapshot) bool {
		return v1alpha1.Restored(&s) && s.Annotations[deletedSourceAnnotation] != ""
	})
	switch {
	case err != nil:
	case v1alpha1.Deleting(source):
		err = r.save(ctx, source, own)
	case saved < 0:
	case source.UID == "" && !searched(&own[saved]):
		err = r.create(ctx, &own[saved])
	// The agent has confirmed that there is no such volume, so this erases nothing.
	case lost(source.Status.Conditions, v1alpha1.ConditionProvisioned) && !slices.ContainsFunc(own, func(s v1alpha1.Snapshot) bool { return !searched(&s) }):
		err = write.Destroy(ctx, r.Client, source)
	}
	return ctrl.Result{}, write.IgnoreLost(err)
}

func lost(conditions []metav1.Condition, kind string) bool {
	c := meta.FindStatusCondition(conditions, kind)
	return c != nil && c.Reason == v1alpha1.ReasonDataLoss
}

// searched reports whether the agent has looked for a restored snapshot.
func searched(s *v1alpha1.Snapshot) bool {
	return s.Status.BackendGUID != "" || lost(s.Status.Conditions, v1alpha1.ConditionReadyToUse)
}

func (r *Sources) save(ctx context.Context, source *v1alpha1.NVMePartition, snapshots []v1alpha1.Snapshot) error {
	spec, err := json.Marshal(source.Spec)
	for i := 0; i < len(snapshots) && err == nil; i++ {
		if s := &snapshots[i]; s.Annotations[deletedSourceAnnotation] != string(spec) {
			base := s.DeepCopy()
			metav1.SetMetaDataAnnotation(&s.ObjectMeta, deletedSourceAnnotation, string(spec))
			err = write.Patch(ctx, r.Client, s, base)
		}
	}
	return err
}

func (r *Sources) create(ctx context.Context, s *v1alpha1.Snapshot) error {
	ref := s.Spec.Source
	source := &v1alpha1.NVMePartition{ObjectMeta: metav1.ObjectMeta{
		Namespace: ref.Namespace, Name: ref.Name, Finalizers: []string{v1alpha1.SliceFinalizer}, Annotations: map[string]string{v1alpha1.DeletionProtectionAnnotation: "true"},
	}}
	v1alpha1.SetHandle(source, handle.Handle{Kind: handle.NVMePartition, Namespace: ref.Namespace, Name: ref.Name, UID: string(ref.UID)})
	if err := json.Unmarshal([]byte(s.Annotations[deletedSourceAnnotation]), &source.Spec); err != nil {
		return reconcile.TerminalError(fmt.Errorf("annotation %s of Snapshot %s: %w", deletedSourceAnnotation, s.Name, err))
	}
	source.Spec.NodeName = s.Spec.NodeName
	return client.IgnoreAlreadyExists(write.Create(ctx, r.Client, source))
}
