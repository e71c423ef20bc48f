package failover

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/manager/internal/kube/detach"
	"github.com/distort-io/distort/modules/manager/internal/kube/nodes"
)

const (
	// movingAnnotation records the pods of an unreachable node whose failover has begun, so that a manager which restarts
	// completes the failover.
	//
	//   - Annotation on: Node
	//   - Set by: distort-manager
	//   - Value: UIDs of pods, separated by commas
	movingAnnotation = "storage.distort.io/failing-over"
	// returnPatience is how long a node that has just returned still counts as lost. When a cluster is switched on,
	// the last nodes get that long.
	returnPatience = 2 * time.Minute
)

// failOver finishes the failovers that are recorded, and records those that may begin.
func (v *visit) failOver(ctx context.Context) error {
	moving := strings.FieldsFunc(v.node.Annotations[movingAnnotation], func(r rune) bool { return r == ',' })
	due := nodes.Unreachable(v.node) && len(v.held)+len(detach.InUse(v.node)) > 0
	if left := nodes.Ready(v.node).LastTransitionTime.Add(v.Delay).Sub(v.Clock()); due && left > 0 {
		v.again, due = left, false
	}
	if !due && len(moving) == 0 {
		return nil
	}
	pods, err := v.listPods(ctx)
	if err != nil {
		return err
	}
	v.again = pause
	var unfinished []string
	var staying, others []pod
	for _, p := range pods {
		if !slices.Contains(moving, string(p.UID)) {
			others = append(others, p)
			continue
		}
		done, failure := v.finish(ctx, p)
		err = errors.Join(err, failure)
		if !done {
			unfinished, staying = append(unfinished, string(p.UID)), append(staying, p)
		}
	}
	if due {
		chosen, failure := v.choose(ctx, others, staying)
		unfinished, err = append(unfinished, chosen...), errors.Join(err, failure)
	}
	delete(v.node.Annotations, movingAnnotation)
	if len(unfinished) > 0 {
		slices.Sort(unfinished)
		metav1.SetMetaDataAnnotation(&v.node.ObjectMeta, movingAnnotation, strings.Join(unfinished, ","))
	}
	return err
}

// choose returns the UIDs of the pods that may be moved. It also releases the volumes that have no pod on the node.
func (v *visit) choose(ctx context.Context, pods, moving []pod) (chosen []string, err error) {
	var all corev1.NodeList
	if err := v.Client.List(ctx, &all, client.UnsafeDisableDeepCopy); err != nil {
		return nil, err
	}
	outage, reasons := v.outage(all.Items), map[types.UID]string{}
	pods = slices.DeleteFunc(pods, finished)
	for _, p := range pods {
		reasons[p.UID] = cmp.Or(outage, p.immovable(v.node))
		for _, volume := range p.volumes {
			reasons[p.UID] = cmp.Or(reasons[p.UID], v.unserved(ctx, volume))
		}
		if reasons[p.UID] == "" {
			if reasons[p.UID], err = v.unplaceable(ctx, p, all.Items); err != nil {
				return nil, err
			}
		}
	}
	holdBackSharers(pods, reasons)
	for _, p := range pods {
		if why := reasons[p.UID]; why == "" {
			chosen = append(chosen, string(p.UID))
		} else if why != v.reported[v.node.Name][p.UID] {
			v.Recorder.Eventf(p.Pod, nil, corev1.EventTypeWarning, "PodFailoverSkipped", "FailOver", "Node %s is unreachable, and the pod stays: %s", v.node.Name, why)
		}
	}
	v.reported[v.node.Name] = reasons
	for _, volume := range detach.InUse(v.node) {
		if _, admits := v.held[volume]; !used(pods, volume) && !used(moving, volume) && (!admits || outage == "" && v.unserved(ctx, volume) == "") {
			detach.Release(v.node, volume)
		}
	}
	return chosen, nil
}

// finished reports whether a pod has ended, and waits for no kubelet to delete it.
func finished(p pod) bool {
	return detach.Ended(p.Pod) && ptr.Deref(p.DeletionGracePeriodSeconds, 0) == 0
}

// holdBackSharers gives a reason to each pod that shares a volume with one that stays, since a fence is for the whole node.
func holdBackSharers(pods []pod, reasons map[types.UID]string) {
	for changed := true; changed; {
		changed = false
		for _, p := range pods {
			for _, other := range pods {
				if reasons[p.UID] == "" && reasons[other.UID] != "" && slices.ContainsFunc(p.written, other.uses) {
					reasons[p.UID], changed = "it shares a volume with pod "+other.Name+", which stays", true
				}
			}
		}
	}
}

// outage says why the fault is probably not this node's, or is empty.
func (v *visit) outage(all []corev1.Node) string {
	lost, since := 0, nodes.Ready(v.node).LastTransitionTime.Time
	for i := range all {
		changed := nodes.Ready(&all[i]).LastTransitionTime.Time
		if nodes.Unreachable(&all[i]) || changed.After(since) && v.Clock().Sub(changed) < returnPatience {
			lost++
		}
	}
	if 2*lost > len(all) {
		return "most nodes are unreachable, or have only just returned"
	}
	return ""
}

// finish fences the volumes of a pod, and deletes it when the API server shows that all of them are.
func (v *visit) finish(ctx context.Context, p pod) (done bool, _ error) {
	for _, reader := range []client.Reader{v.Client, v.Live} {
		fenced := true
		for _, volume := range p.written {
			use, err := detach.UseOf(ctx, reader, v.Namespace, volume, v.node.Name)
			if err == nil && !use.Ending && (use.Object != nil || reader == v.Live) {
				err = detach.Fence(ctx, v.Client, volume, v.node.Name) // also one that is not attached yet
			}
			if err != nil {
				return false, err
			}
			fenced = fenced && use.Object == nil
		}
		if !fenced {
			return false, nil
		}
	}
	if err := detach.DeletePod(ctx, v.Client, p.Pod, nodes.Unreachable(v.node)); err != nil {
		return false, err
	}
	log.FromContext(ctx).Info("a pod has failed over", "pod", p.Namespace+"/"+p.Name, "node", v.node.Name)
	v.Recorder.Eventf(p.Pod, nil, corev1.EventTypeWarning, "PodFailedOver", "FailOver", "The pod was deleted: node %s was unreachable, and is fenced off its volumes", v.node.Name)
	return true, nil
}

// detachDeleted is for a Node that was deleted, as a cloud does with a machine that is gone. Kubernetes deletes its pods.
func (v *visit) detachDeleted(ctx context.Context) error {
	delete(v.reported, v.node.Name)
	if len(v.held) == 0 {
		return nil
	}
	pods, err := v.listPods(ctx)
	for volume := range v.held {
		if err == nil && !used(pods, volume) {
			err = detach.Fence(ctx, v.Client, volume, v.node.Name)
		}
	}
	v.again = pause
	return err
}
