package forcedetach

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/manager/internal/kube/detach"
	"github.com/distort-io/distort/modules/manager/internal/kube/nodes"
	"github.com/distort-io/distort/modules/manager/internal/kube/write"
	"github.com/distort-io/distort/modules/manager/internal/plugin/admin"
)

// Apply fences the node and deletes the pods. Those of an unreachable node are removed only when the fence of the
// named claim is proven. The other claims may be stored on that node, and no proof comes for them while it is dead.
// Kubernetes attaches each of them elsewhere only after its own proof.
// The namespace is DISTORT's.
func (p *Plan) Apply(ctx context.Context, c client.Client, namespace string) error {
	for _, v := range p.Volumes {
		if v.Server == nil {
			continue
		}
		// Only a server that works, or the detach of its volume, fences a client.
		if err := v.Server.Apply(ctx, c, namespace); err != nil {
			return fmt.Errorf("move the NFS server of claim %s: %w", v.Claim, err)
		}
	}
	for _, v := range p.Volumes {
		if err := detach.Fence(ctx, c, v.Handle, p.Node); err != nil {
			return err
		}
	}
	if !p.Dead {
		return p.deletePods(ctx, c)
	}
	if err := p.awaitFence(ctx, c, namespace); err != nil {
		return err
	}
	if err := p.deletePods(ctx, c); err != nil {
		return err
	}
	return p.release(ctx, c)
}

// awaitFence waits for the proof that the node is fenced off the named claim.
func (p *Plan) awaitFence(ctx context.Context, reader client.Reader, namespace string) error {
	named := p.Volumes[0]
	return admin.Await(ctx, func() (string, error) {
		use, err := detach.UseOf(ctx, reader, namespace, named.Handle, p.Node)
		if err != nil || use.Object == nil {
			return "", err
		}
		return fmt.Sprintf("node %s to be fenced off claim %s", p.Node, named.Claim), nil
	})
}

func (p *Plan) deletePods(ctx context.Context, c client.Client) error {
	for i := range p.Pods {
		if err := detach.DeletePod(ctx, c, &p.Pods[i], p.Dead); err != nil {
			return err
		}
	}
	return nil
}

// release takes the volumes off the node's volumesInUse, unless the node has returned.
func (p *Plan) release(ctx context.Context, c client.Client) error {
	return retry.RetryOnConflict(retry.DefaultBackoff, func() error {
		base := &corev1.Node{}
		if err := c.Get(ctx, client.ObjectKey{Name: p.Node}, base); err != nil {
			return client.IgnoreNotFound(err)
		}
		if !nodes.Unreachable(base) {
			return nil
		}
		released := base.DeepCopy()
		for _, v := range p.Volumes {
			detach.Release(released, v.Handle)
		}
		return write.Status(ctx, c, released, base)
	})
}
