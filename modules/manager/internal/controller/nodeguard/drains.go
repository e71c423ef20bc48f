package nodeguard

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/detach"
	"github.com/distort-io/distort/modules/manager/internal/kube/nodes"
	"github.com/distort-io/distort/modules/manager/internal/kube/write"
)

// Drains keeps a guard on each node that stores a replica, and removes it when the node is being drained and no volume needs it.
type Drains struct {
	// Client reads from the cache, and Live from the API server.
	Client   client.Client
	Live     client.Reader
	Recorder events.EventRecorder
	// Template is the PodTemplate of the guards.
	Template client.ObjectKey

	// reported has the volumes that the last event of each node named.
	reported map[string][]string
}

// SetupWithManager registers the reconciler. It has one request, for all nodes.
func (r *Drains) SetupWithManager(mgr ctrl.Manager) error {
	b := ctrl.NewControllerManagedBy(mgr).Named("drain-guards")
	all := handler.EnqueueRequestsFromMapFunc(func(context.Context, client.Object) []ctrl.Request {
		return []ctrl.Request{{NamespacedName: r.Template}}
	})
	for _, kind := range []client.Object{&v1alpha1.VolumeMirror{}, &corev1.Node{}, &corev1.Pod{}, &corev1.PodTemplate{}, &policyv1.PodDisruptionBudget{}} {
		b = b.Watches(kind, all)
	}
	return b.Complete(r)
}

// changes are the objects of guards that are missing, and those that must go.
type changes struct {
	missing, surplus []client.Object
	// retry is when to look again; zero if events suffice.
	retry time.Duration
}

// leastLife is how old a pod that has ended must be before it is replaced. A full node refuses each new one at once.
const leastLife = time.Minute

// Reconcile implements reconcile.Reconciler. Before a change, guards and nodes are read from the API server. The
// cache may still show a guard that was just removed, or lack a cordon.
func (r *Drains) Reconcile(ctx context.Context, _ ctrl.Request) (ctrl.Result, error) {
	c, err := r.plan(ctx, r.Client)
	if err == nil && len(c.missing)+len(c.surplus) > 0 {
		c, err = r.plan(ctx, r.Live)
	}
	for _, o := range c.missing {
		err = errors.Join(err, client.IgnoreAlreadyExists(write.Create(ctx, r.Client, o)))
	}
	for _, o := range c.surplus {
		err = errors.Join(err, write.IgnoreLost(write.Delete(ctx, r.Client, o)))
	}
	if err != nil {
		return ctrl.Result{}, err
	}
	return ctrl.Result{RequeueAfter: c.retry}, nil
}

func (r *Drains) plan(ctx context.Context, guards client.Reader) (c changes, err error) {
	var (
		template corev1.PodTemplate
		mirrors  v1alpha1.VolumeMirrorList
		all      corev1.NodeList
	)
	if err := r.Client.Get(ctx, r.Template, &template); err != nil {
		return c, client.IgnoreNotFound(err)
	}
	parts, err := r.existing(ctx, guards)
	if err := errors.Join(err, r.Client.List(ctx, &mirrors, client.UnsafeDisableDeepCopy), guards.List(ctx, &all, client.UnsafeDisableDeepCopy)); err != nil {
		return c, fmt.Errorf("read the drain guards and what they depend on: %w", err)
	}
	c, wanted := compare(&template, mirrors.Items, all.Items, parts)
	r.report(all.Items, wanted)
	return c, nil
}

// compare returns what must change, and the result of decide. The budget of a guard that was removed stays. It tells
// a node whose signal was evicted from one that has not got its first yet.
func compare(template *corev1.PodTemplate, mirrors []v1alpha1.VolumeMirror, all []corev1.Node, parts map[string][]client.Object) (c changes, wanted map[string][]string) {
	cordoned, draining, guarded, atRest := map[string]bool{}, map[string]bool{}, map[string]bool{}, map[string]bool{}
	has := func(node string, is func(client.Object) bool) bool { return slices.ContainsFunc(parts[node], is) }
	for i := range all {
		node := all[i].Name
		cordoned[node], atRest[node] = nodes.Cordoned(&all[i]), false
		draining[node] = cordoned[node] && has(node, isBudget) && !has(node, isSignal)
		guarded[node] = has(node, isBudget) && has(node, holdsDrain)
	}
	wanted, storing, version := decide(mirrors, draining, guarded), decide(mirrors, atRest, nil), versionOf(template)
	for node := range wanted {
		switch {
		case !has(node, isSignal) && !draining[node]:
			c.missing = append(c.missing, newSignal(template, node))
		case has(node, isBudget) && has(node, isGuardPod):
		case draining[node]:
			c.missing = append(c.missing, newGuard(template, node, tooLate)...)
		default:
			c.missing = append(c.missing, newGuard(template, node, version)...)
		}
	}
	for node, objects := range parts {
		_, keep := wanted[node]
		_, stores := storing[node]
		for _, o := range objects {
			switch {
			case stores && (isBudget(o) || isSignal(o) && cordoned[node]):
			case !keep, !cordoned[node] && o.GetAnnotations()[versionAnnotation] != version, ended(o) && time.Since(o.GetCreationTimestamp().Time) >= leastLife:
				c.surplus = append(c.surplus, o)
			case ended(o):
				c.retry = leastLife
			}
		}
	}
	return c, wanted
}

// ended reports whether the object is a pod that kubelet will not start again, as after a shutdown of its node.
func ended(o client.Object) bool {
	pod, ok := o.(*corev1.Pod)
	return ok && detach.Ended(pod)
}

// existing returns the objects of guards by their node.
func (r *Drains) existing(ctx context.Context, reader client.Reader) (parts map[string][]client.Object, err error) {
	parts = map[string][]client.Object{}
	for _, list := range []client.ObjectList{&policyv1.PodDisruptionBudgetList{}, &corev1.PodList{}} {
		err = errors.Join(err, reader.List(ctx, list, client.InNamespace(r.Template.Namespace), client.HasLabels{guardLabel}))
		err = errors.Join(err, meta.EachListItem(list, func(item runtime.Object) error {
			if o := item.(client.Object); o.GetDeletionTimestamp() == nil {
				node := o.GetAnnotations()[nodeAnnotation]
				parts[node] = append(parts[node], o)
			}
			return nil
		}))
	}
	return parts, err
}

// report tells on each node why its drain waits.
func (r *Drains) report(all []corev1.Node, waiting map[string][]string) {
	const named = 3
	for i := range all {
		switch node, volumes := &all[i], waiting[all[i].Name]; {
		case slices.Equal(volumes, r.reported[node.Name]):
		case len(volumes) == 0:
			r.Recorder.Eventf(node, nil, corev1.EventTypeNormal, "DrainAllowed", "Drain", "no drain waits for a replica on this node any more")
		default:
			r.Recorder.Eventf(node, nil, corev1.EventTypeWarning, "DrainWaits", "Drain",
				"a drain waits until these volumes are current on another node, or have left this one if two nodes may use them: %s (%d in all); a drained node counts again when it is uncordoned", strings.Join(volumes[:min(len(volumes), named)], ", "), len(volumes))
		}
	}
	r.reported = waiting
}
