package standin

import (
	"context"
	"sync"

	corev1 "k8s.io/api/core/v1"
)

// runEphemeralContainers runs each ephemeral container that is added to the pod, once. When ctx ends, it stops them.
func (p *pod) runEphemeralContainers(boot, ctx context.Context) {
	var running sync.WaitGroup
	defer running.Wait()
	for {
		c, err := p.awaitEphemeralContainer(ctx)
		if err != nil {
			return
		}
		running.Go(func() {
			retry(ctx, "run an ephemeral container of "+p.String(), func() error { return c.runOnce(boot, ctx) })
		})
	}
}

// awaitEphemeralContainer returns the next ephemeral container of the pod. The API only ever appends to their list.
func (p *pod) awaitEphemeralContainer(ctx context.Context) (*process, error) {
	var spec corev1.Container
	added := func() bool {
		object := p.current()
		if object == nil || len(object.Spec.EphemeralContainers) <= len(p.ephemeral) {
			return false
		}
		spec = corev1.Container(object.Spec.EphemeralContainers[len(p.ephemeral)].EphemeralContainerCommon)
		return true
	}
	if err := p.node.until(ctx, added); err != nil {
		return nil, err
	}
	c := newProcess(p, &spec)
	p.node.change(func() { p.ephemeral = append(p.ephemeral, c) })
	return c, nil
}
