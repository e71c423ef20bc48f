// Package forcedetach takes a claim's volume from a node that cannot give it up.
package forcedetach

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/manager/internal/kube/detach"
	"github.com/distort-io/distort/modules/manager/internal/kube/nodes"
	"github.com/distort-io/distort/modules/manager/internal/kube/pvhandle"
	"github.com/distort-io/distort/modules/manager/internal/kube/write"
	"github.com/distort-io/distort/modules/manager/internal/plugin/admin"
)

// Plan is what would be done.
type Plan struct {
	Volume handle.Handle
	Node   string
	// Dead: Kubernetes has marked the node as unreachable, so its kubelet is not waited for.
	Dead bool
	// Pods use the claim on that node.
	Pods []corev1.Pod
}

// Find returns the plan for a claim. The node may be empty if only one has the volume.
func Find(ctx context.Context, reader client.Reader, key client.ObjectKey, node string) (*Plan, error) {
	claim, pv := &corev1.PersistentVolumeClaim{}, &corev1.PersistentVolume{}
	err := reader.Get(ctx, key, claim)
	if err == nil && claim.Spec.VolumeName != "" {
		err = reader.Get(ctx, client.ObjectKey{Name: claim.Spec.VolumeName}, pv)
	}
	volume, ours := pvhandle.Attached(pv)
	if !ours {
		return nil, cmp.Or(client.IgnoreNotFound(err), fmt.Errorf("claim %q: must be one of namespace %s that is bound to a volume of DISTORT", key.Name, key.Namespace))
	}
	var attachments storagev1.VolumeAttachmentList
	var pods corev1.PodList
	if err := errors.Join(reader.List(ctx, &attachments), reader.List(ctx, &pods, client.InNamespace(key.Namespace))); err != nil {
		return nil, err
	}
	var attached []string
	for _, a := range attachments.Items {
		if a.Name == detach.AttachmentName(volume, a.Spec.NodeName) {
			attached = append(attached, a.Spec.NodeName)
		}
	}
	if node == "" && len(attached) != 1 {
		return nil, fmt.Errorf("claim %s is attached to %d nodes %v: name one with --node", key.Name, len(attached), attached)
	} else if node == "" {
		node = attached[0]
	}
	p := &Plan{Volume: volume, Node: node, Pods: slices.DeleteFunc(pods.Items, func(pod corev1.Pod) bool {
		return pod.Spec.NodeName != node || !slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return detach.ClaimOf(&pod, v) == key.Name })
	})}
	if len(p.Pods) == 0 && !slices.Contains(attached, node) {
		return nil, fmt.Errorf("--node %q: must have claim %s or a pod of it; the claim is attached to %v", node, key.Name, attached)
	}
	object := &corev1.Node{}
	err = reader.Get(ctx, client.ObjectKey{Name: node}, object)
	p.Dead = nodes.Unreachable(object)
	return p, client.IgnoreNotFound(err)
}

// Apply fences the node and deletes the pods. Those of an unreachable node are removed only when the fence is proven.
// The namespace is DISTORT's.
func (p *Plan) Apply(ctx context.Context, c client.Client, namespace string) error {
	err := detach.Fence(ctx, c, p.Volume, p.Node)
	if err == nil && p.Dead {
		err = admin.Await(ctx, func() (string, error) {
			if use, err := detach.UseOf(ctx, c, namespace, p.Volume, p.Node); use.Object == nil {
				return "", err
			}
			return "node " + p.Node + " to be fenced", nil
		})
	}
	for i := 0; err == nil && i < len(p.Pods); i++ {
		err = detach.DeletePod(ctx, c, &p.Pods[i], p.Dead)
	}
	if err != nil || !p.Dead {
		return err
	}
	return retry.RetryOnConflict(retry.DefaultBackoff, func() error {
		base := &corev1.Node{}
		if err := c.Get(ctx, client.ObjectKey{Name: p.Node}, base); err != nil || !nodes.Unreachable(base) {
			return client.IgnoreNotFound(err)
		}
		released := base.DeepCopy()
		detach.Release(released, p.Volume)
		return write.Status(ctx, c, released, base)
	})
}
