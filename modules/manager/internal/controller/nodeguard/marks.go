package nodeguard

import (
	"context"
	"fmt"
	"maps"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/labels"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/write"
)

// marks are the annotations by which cluster-autoscaler and Karpenter leave a node alone.
var marks = []string{"cluster-autoscaler.kubernetes.io/scale-down-disabled", "karpenter.sh/do-not-disrupt"}

// ownMarks records which annotations distort-manager has set to keep cluster-autoscaler and Karpenter from removing a
// node that stores data. The manager removes only those, and never changes an administrator's.
//
//   - Annotation on: Node
//   - Set by: distort-manager
//   - Value: keys of annotations, separated by commas
const ownMarks = "storage.distort.io/autoscaler-annotations"

// Marks annotates the nodes that store volumes or snapshots.
type Marks struct {
	// Client reads from the cache.
	Client client.Client
}

const byStorageNode = "storageNode"

func storageNodeOf(o client.Object) string {
	if s, ok := o.(*v1alpha1.Snapshot); ok {
		return s.Spec.NodeName
	}
	return o.(v1alpha1.Slice).GetTargetNode()
}

// SetupWithManager registers the reconciler.
func (r *Marks) SetupWithManager(ctx context.Context, mgr ctrl.Manager) error {
	b := ctrl.NewControllerManagedBy(mgr).Named("autoscaler-marks").For(&corev1.Node{})
	placed := predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool { return storageNodeOf(e.ObjectOld) != storageNodeOf(e.ObjectNew) }}
	for _, kind := range []client.Object{&v1alpha1.NVMePartition{}, &v1alpha1.Volume{}, &v1alpha1.Snapshot{}} {
		if err := mgr.GetFieldIndexer().IndexField(ctx, kind, byStorageNode, func(o client.Object) []string { return []string{storageNodeOf(o)} }); err != nil {
			return fmt.Errorf("index %T by its node: %w", kind, err)
		}
		b = b.Watches(kind, handler.EnqueueRequestsFromMapFunc(func(_ context.Context, o client.Object) []ctrl.Request {
			return []ctrl.Request{{NamespacedName: client.ObjectKey{Name: storageNodeOf(o)}}}
		}), builder.WithPredicates(placed))
	}
	return b.Complete(r)
}

// Reconcile implements reconcile.Reconciler.
func (r *Marks) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	base := &corev1.Node{}
	if err := r.Client.Get(ctx, request.NamespacedName, base); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	stored := 0
	for _, list := range []client.ObjectList{&v1alpha1.NVMePartitionList{}, &v1alpha1.VolumeList{}, &v1alpha1.SnapshotList{}} {
		if err := r.Client.List(ctx, list, client.MatchingFields{byStorageNode: base.Name}, client.Limit(1), client.UnsafeDisableDeepCopy); err != nil {
			return ctrl.Result{}, fmt.Errorf("list what node %s stores: %w", base.Name, err)
		}
		stored += meta.LenList(list)
	}
	node := base.DeepCopy()
	if node.Annotations = marked(base.Annotations, stored > 0); maps.Equal(node.Annotations, base.Annotations) {
		return ctrl.Result{}, nil
	}
	return ctrl.Result{}, write.IgnoreLost(write.Patch(ctx, r.Client, node, base))
}

// marked returns the annotations that a node should have.
func marked(before map[string]string, stores bool) map[string]string {
	after := labels.Merge(before, nil)
	delete(after, ownMarks)
	var own []string
	for _, mark := range marks {
		value, set := before[mark]
		switch {
		case set && (value != "true" || !strings.Contains(before[ownMarks], mark)):
		case stores:
			after[mark], own = "true", append(own, mark)
			after[ownMarks] = strings.Join(own, ",")
		default:
			delete(after, mark)
		}
	}
	return after
}
