// Package stuckplugin replaces the pod of a node plugin that cannot end.
//
// A killed process lives on while one of its threads waits for I/O in the kernel, and kubelet starts no successor
// meanwhile. If that I/O waits for a reconnect or a failover, only a successor can release it. Until then no volume
// of the node is repaired. So the manager deletes such a pod by force, and its DaemonSet creates the next one.
package stuckplugin

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/distort-io/distort/modules/manager/internal/kube/nodes"
	"github.com/distort-io/distort/modules/manager/internal/kube/write"
)

// Reconciler reconciles the pods of node plugins. All exported fields are required.
type Reconciler struct {
	// Client reads Nodes from the cache.
	Client   client.Client
	Recorder events.EventRecorder
	Clock    func() time.Time
	// Namespace has the pods.
	Namespace string

	// pods is a cache of its own, because the manager's cache has only the pods of drain guards.
	pods client.Reader
	// suspects are by the name of the pod.
	suspects map[string]suspect
}

// suspect is a deletion, and when the manager first saw it on a node that was ready.
type suspect struct {
	next deletion
	seen time.Time
}

// nodePause is how often a suspect is looked at while its node is not ready.
const nodePause = 30 * time.Second

// SetupWithManager registers the reconciler. It has one worker.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	pods, err := cache.New(mgr.GetConfig(), cache.Options{
		HTTPClient:           mgr.GetHTTPClient(),
		Scheme:               mgr.GetScheme(),
		Mapper:               mgr.GetRESTMapper(),
		DefaultNamespaces:    map[string]cache.Config{r.Namespace: {}},
		DefaultLabelSelector: labels.SelectorFromSet(labels.Set{"app.kubernetes.io/name": "distort", "app.kubernetes.io/component": "csi-node"}),
		DefaultTransform:     slim,
	})
	if err != nil {
		return fmt.Errorf("create the cache of the node plugins: %w", err)
	}
	if err := mgr.Add(pods); err != nil {
		return err
	}
	r.pods, r.suspects = pods, map[string]suspect{}
	changes := source.Kind(pods, &corev1.Pod{}, &handler.TypedEnqueueRequestForObject[*corev1.Pod]{})
	return ctrl.NewControllerManagedBy(mgr).Named("stuck-plugin").WatchesRawSource(changes).Complete(r)
}

// slim keeps what the reconciler reads of a pod.
func slim(o any) (any, error) {
	pod, ok := o.(*corev1.Pod)
	if !ok {
		return o, nil
	}
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: pod.Namespace, Name: pod.Name, UID: pod.UID, ResourceVersion: pod.ResourceVersion,
			DeletionTimestamp: pod.DeletionTimestamp, DeletionGracePeriodSeconds: pod.DeletionGracePeriodSeconds,
		},
		Spec:   corev1.PodSpec{NodeName: pod.Spec.NodeName},
		Status: corev1.PodStatus{Conditions: pod.Status.Conditions, ContainerStatuses: pod.Status.ContainerStatuses},
	}, nil
}

// Reconcile implements reconcile.Reconciler.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	known := r.suspects[request.Name]
	delete(r.suspects, request.Name)
	pod := &corev1.Pod{}
	if err := r.pods.Get(ctx, request.NamespacedName, pod); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	next, isSuspect := deletionOf(pod)
	if !isSuspect {
		return ctrl.Result{}, nil
	}
	node := &corev1.Node{}
	if err := r.Client.Get(ctx, client.ObjectKey{Name: pod.Spec.NodeName}, node); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	if nodes.Ready(node).Status != corev1.ConditionTrue {
		// The node could start no successor. It may also be shutting down, for which it needs its plugin.
		return ctrl.Result{RequeueAfter: nodePause}, nil
	}

	if known.next != next {
		known = suspect{next: next, seen: r.Clock()}
	}
	r.suspects[request.Name] = known
	if wait := known.seen.Add(next.after).Sub(r.Clock()); wait > 0 {
		return ctrl.Result{RequeueAfter: wait}, nil
	}
	if err := write.Remove(ctx, r.Client, pod, client.GracePeriodSeconds(next.graceSeconds)); err != nil {
		return ctrl.Result{}, fmt.Errorf("delete the plugin of node %s: %w", node.Name, err)
	}
	r.Recorder.Eventf(pod, nil, corev1.EventTypeWarning, "PluginReplaced", "Delete", "The plugin of node %s was deleted %s", node.Name, next.reason)
	return ctrl.Result{}, nil
}
