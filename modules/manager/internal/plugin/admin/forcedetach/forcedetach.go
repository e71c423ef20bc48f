// Package forcedetach takes a claim's volume from a node that cannot give it up.
package forcedetach

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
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
	// Server is the plan for the NFS server of a shared volume, if that is on the node too.
	Server *Plan
	// Successor is the second node of a replicated volume that Node holds, or "". It takes the volume over.
	Successor string
	// Relay is the holder through which Node uses a replicated volume, or "". Its plugin fences Node.
	Relay string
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
	if err := reader.List(ctx, &attachments); err != nil {
		return nil, err
	}
	attached, serving := nodesOf(attachments.Items, volume), []string(nil)
	if volume.Shared {
		serving = nodesOf(attachments.Items, volume.Plain())
		attached = slices.Compact(slices.Sorted(slices.Values(slices.Concat(attached, serving))))
	}
	if node == "" && len(attached) != 1 {
		return nil, fmt.Errorf("claim %s is attached to %d nodes %v: name one with --node", key.Name, len(attached), attached)
	} else if node == "" {
		node = attached[0]
	}
	p, err := findOnNode(ctx, reader, key, volume, node)
	if err != nil {
		return nil, err
	}
	if len(p.Pods) == 0 && !slices.Contains(attached, node) {
		return nil, fmt.Errorf("--node %q: must have claim %s or a pod of it; the claim is attached to %v", node, key.Name, attached)
	}
	if slices.Contains(serving, node) {
		p.Server, err = findServer(ctx, reader, volume, node)
	}
	if err != nil || volume.Shared {
		return p, err
	}
	mirror := &v1alpha1.VolumeMirror{}
	if err := reader.Get(ctx, client.ObjectKey{Name: volume.Name}, mirror); client.IgnoreNotFound(err) != nil {
		return nil, err
	}
	if mirror.VolumeHandle() == volume {
		p.addOtherNode(mirror)
	}
	return p, nil
}

// addOtherNode sets Successor or Relay if two nodes have the volume.
func (p *Plan) addOtherNode(m *v1alpha1.VolumeMirror) {
	holder, second := m.Status.Holder, m.Status.SecondNode
	switch {
	case holder == nil || second == nil:
	case p.Node == holder.NodeID && second.Stays():
		p.Successor = second.NodeID
	case p.Node == second.NodeID && m.Status.Relay != nil:
		p.Relay = holder.NodeID
	}
}

// findOnNode reads the node, and its pods that use the claim.
func findOnNode(ctx context.Context, reader client.Reader, claim client.ObjectKey, volume handle.Handle, node string) (*Plan, error) {
	var pods corev1.PodList
	if err := reader.List(ctx, &pods, client.InNamespace(claim.Namespace)); err != nil {
		return nil, err
	}
	p := &Plan{Volume: volume, Node: node, Pods: slices.DeleteFunc(pods.Items, func(pod corev1.Pod) bool {
		return pod.Spec.NodeName != node || !slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return detach.ClaimOf(&pod, v) == claim.Name })
	})}
	object := &corev1.Node{}
	err := reader.Get(ctx, client.ObjectKey{Name: node}, object)
	p.Dead = nodes.Unreachable(object)
	return p, client.IgnoreNotFound(err)
}

// nodesOf returns the nodes to which Kubernetes has attached a handle.
func nodesOf(attachments []storagev1.VolumeAttachment, volume handle.Handle) (attached []string) {
	for _, a := range attachments {
		if a.Name == detach.AttachmentName(volume, a.Spec.NodeName) {
			attached = append(attached, a.Spec.NodeName)
		}
	}
	return attached
}

// findServer returns the plan for the claim of a shared volume's server. It is nil if the server has no PersistentVolume any more.
func findServer(ctx context.Context, reader client.Reader, volume handle.Handle, node string) (*Plan, error) {
	pv := &corev1.PersistentVolume{}
	err := reader.Get(ctx, client.ObjectKey{Name: identity.NFSServerName(volume.Name, volume.UID)}, pv)
	if err != nil || pv.Spec.ClaimRef == nil {
		return nil, client.IgnoreNotFound(err)
	}
	return findOnNode(ctx, reader, client.ObjectKey{Namespace: pv.Spec.ClaimRef.Namespace, Name: pv.Spec.ClaimRef.Name}, volume.Plain(), node)
}

// Apply fences the node and deletes the pods. Those of an unreachable node are removed only when the fence is proven.
// The namespace is DISTORT's.
func (p *Plan) Apply(ctx context.Context, c client.Client, namespace string) error {
	if p.Server != nil {
		// Only a server that works, or the detach of its volume, fences a client.
		if err := p.Server.Apply(ctx, c, namespace); err != nil {
			return fmt.Errorf("move the NFS server: %w", err)
		}
	}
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
