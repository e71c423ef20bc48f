// Package failover moves pods off nodes that are unreachable, and restarts pods whose volume has failed.
//
// A failover has four steps. The pods are recorded in an annotation of the Node, their volumes are fenced, the pods
// are deleted, and the volumes are taken off the Node's volumesInUse. A fence cannot be taken back, so what
// is recorded is finished, also by the next manager and if the node returns.
package failover

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/binding"
	"github.com/distort-io/distort/modules/manager/internal/kube/detach"
	"github.com/distort-io/distort/modules/manager/internal/kube/nodes"
	"github.com/distort-io/distort/modules/manager/internal/kube/write"
)

// Reconciler reconciles Nodes. All exported fields but Enabled and Delay are required.
type Reconciler struct {
	// Client reads from the cache, and Live from the API server. Pods are not cached.
	Client   client.Client
	Live     client.Reader
	Bindings *binding.Cache
	Recorder events.EventRecorder
	Clock    func() time.Time
	// Namespace has the attachments.
	Namespace string
	// Enabled permits it to delete pods. Otherwise it only follows the annotation force-detach-node.
	Enabled bool
	// Delay is how long a node must have been unreachable.
	Delay time.Duration

	// reported has why each pod was left alone, by its node.
	reported map[string]map[types.UID]string
	restarts map[handle.Handle]restarts
}

const (
	byUser = "user"
	// pause is how often a node is looked at again while something waits for the rest of the cluster.
	pause = 5 * time.Second
)

// userOf returns the nodes that an attachment or a mirror admits for its pods.
func userOf(o client.Object) []string {
	if a, ok := o.(*v1alpha1.NVMeVolumeAttachment); ok {
		return []string{a.Spec.NodeID}
	}
	var nodes []string
	for _, user := range model.Of(o.(v1alpha1.Slice)).Users() {
		nodes = append(nodes, user.NodeID)
	}
	return nodes
}

// SetupWithManager registers the reconciler. It has one worker.
func (r *Reconciler) SetupWithManager(ctx context.Context, mgr ctrl.Manager) error {
	r.reported, r.restarts = map[string]map[types.UID]string{}, map[handle.Handle]restarts{}
	b := ctrl.NewControllerManagedBy(mgr).Named("pod-failover").For(&corev1.Node{})
	for _, kind := range []client.Object{&v1alpha1.NVMeVolumeAttachment{}, &v1alpha1.VolumeMirror{}} {
		if err := mgr.GetFieldIndexer().IndexField(ctx, kind, byUser, userOf); err != nil {
			return fmt.Errorf("index %T by the node that uses it: %w", kind, err)
		}
		b = b.Watches(kind, handler.EnqueueRequestsFromMapFunc(func(_ context.Context, o client.Object) (requests []ctrl.Request) {
			for _, node := range userOf(o) {
				requests = append(requests, ctrl.Request{NamespacedName: client.ObjectKey{Name: node}})
			}
			return requests
		}))
	}
	return b.Complete(r)
}

// visit is one reconcile.
type visit struct {
	*Reconciler
	// node is changed in place, and written at the end. It has no UID if it was deleted.
	node *corev1.Node
	// held are the volumes that admit the node, as the cache has them.
	held map[handle.Handle]held
	// again is when to come back; zero if events suffice.
	again time.Duration
}

type held struct {
	forced  bool
	failure *v1alpha1.StageFailure
}

// Reconcile implements reconcile.Reconciler.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	base := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: request.Name}}
	if err := r.Client.Get(ctx, request.NamespacedName, base); client.IgnoreNotFound(err) != nil {
		return ctrl.Result{}, err
	}
	v := &visit{Reconciler: r, node: base.DeepCopy()}
	err := v.run(ctx)
	if !equality.Semantic.DeepEqual(v.node, base) {
		// This fails if the node has reported meanwhile.
		err = errors.Join(err, write.IgnoreLost(write.Status(ctx, r.Client, v.node, base)))
	}
	if err != nil {
		return ctrl.Result{}, fmt.Errorf("fail over the pods of node %s: %w", request.Name, err)
	}
	return ctrl.Result{RequeueAfter: v.again}, nil
}

func (v *visit) run(ctx context.Context) error {
	ready := nodes.Ready(v.node).Status == corev1.ConditionTrue
	if !v.Enabled {
		delete(v.node.Annotations, movingAnnotation) // its pods may be well when pod failover is next enabled
		if ready {
			return nil
		}
	}
	if err := v.readHeld(ctx); err != nil {
		return err
	}
	for volume, h := range v.held {
		if h.forced && !ready {
			detach.Release(v.node, volume)
		}
	}
	switch {
	case !v.Enabled:
		return nil
	case v.node.UID == "":
		return v.detachDeleted(ctx)
	case nodes.Unreachable(v.node):
		return v.failOver(ctx)
	}
	delete(v.reported, v.node.Name)
	return errors.Join(v.failOver(ctx), v.restartFailed(ctx))
}

func (v *visit) readHeld(ctx context.Context) error {
	var attachments v1alpha1.NVMeVolumeAttachmentList
	var mirrors v1alpha1.VolumeMirrorList
	for _, list := range []client.ObjectList{&attachments, &mirrors} {
		if err := v.Client.List(ctx, list, client.MatchingFields{byUser: v.node.Name}, client.UnsafeDisableDeepCopy); err != nil {
			return err
		}
	}
	v.held = map[handle.Handle]held{}
	add := func(volume handle.Handle, o client.Object, failure *v1alpha1.StageFailure) {
		before := v.held[volume]
		v.held[volume] = held{before.forced || o.GetAnnotations()[v1alpha1.ForceDetachAnnotation] == v.node.Name, cmp.Or(before.failure, failure)}
	}
	for i := range mirrors.Items {
		m := &mirrors.Items[i]
		var failure *v1alpha1.StageFailure
		if holder := m.Status.Holder; holder != nil && holder.NodeID == v.node.Name {
			failure = m.Status.LastStageFailure
		}
		add(m.VolumeHandle(), m, failure)
	}
	for i := range attachments.Items {
		a := &attachments.Items[i]
		if volume, leg := v1alpha1.ReplicaOf(a); !leg {
			add(a.VolumeHandle(), a, a.Status.LastStageFailure)
		} else if _, published := v.held[volume]; published {
			add(volume, a, nil)
		}
	}
	return nil
}
