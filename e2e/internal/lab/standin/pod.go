package standin

import (
	"context"
	"fmt"
	"path"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const kubeletDir = "/var/lib/kubelet"

// pod is the worker of one pod, from its scheduling until its volumes are released.
type pod struct {
	node *node
	// object is the pod as it was first seen.
	object     *corev1.Pod
	begin      metav1.Time
	containers []*process
	// ephemeral are the containers that were added to the running pod. The cluster's mutex guards the list.
	ephemeral []*process
	// mounts are those of its claims, by the volume's name in the pod.
	mounts map[string]*mount
	// address is the pod's, and network its namespace unless it uses the node's.
	address, network string
}

func newPod(n *node, object *corev1.Pod) *pod {
	p := &pod{node: n, object: object, begin: now(), mounts: map[string]*mount{}, address: n.Address}
	for i := range object.Spec.Containers {
		p.containers = append(p.containers, newProcess(p, &object.Spec.Containers[i]))
	}
	hasPort := slices.ContainsFunc(object.Spec.Containers, func(c corev1.Container) bool { return len(c.Ports) > 0 })
	if !object.Spec.HostNetwork && (n.Bridge != "" || hasPort) {
		p.address, p.network = n.nextNetwork()
	}
	return p
}

func (p *pod) String() string { return "pod " + p.object.Namespace + "/" + p.object.Name }

func (p *pod) dir() string { return path.Join(kubeletDir, "pods", string(p.object.UID)) }

// current returns the pod as the API has it now, or nil if it is gone.
func (p *pod) current() *corev1.Pod {
	object, err := p.node.pods.Pods(p.object.Namespace).Get(p.object.Name)
	if err != nil || object.UID != p.object.UID {
		return nil
	}
	return object
}

func (p *pod) deleted() bool {
	object := p.current()
	return object == nil || object.DeletionTimestamp != nil
}

// gracePeriod is that of the pod's deletion, or else that of its spec.
func (p *pod) gracePeriod() time.Duration {
	seconds := *p.object.Spec.TerminationGracePeriodSeconds
	if object := p.current(); object != nil && ptr.Deref(object.DeletionGracePeriodSeconds, 0) > 0 {
		seconds = *object.DeletionGracePeriodSeconds
	}
	return time.Duration(seconds) * time.Second
}

func (p *pod) run(ctx context.Context) {
	n := p.node
	wanted, unwanted := context.WithCancel(ctx)
	go func() {
		defer unwanted()
		_ = n.until(ctx, p.deleted)
	}()
	go p.keepStatus(ctx)
	for n.until(wanted, func() bool { return !p.deleted() }) == nil {
		boot, err := n.up(wanted)
		if err != nil || p.live(boot, wanted) {
			break
		}
	}

	// As with kubelet, the pod goes when its volumes are unpublished, before they are unstaged.
	n.persist(ctx, "clean up "+p.String(), p.cleanUp)
	for _, m := range p.mounts {
		go m.release(ctx)
	}
	<-wanted.Done()
	retry(ctx, "delete "+p.String(), func() error {
		err := n.Client.CoreV1().Pods(p.object.Namespace).Delete(ctx, p.object.Name,
			metav1.DeleteOptions{GracePeriodSeconds: new(int64(0)), Preconditions: metav1.NewUIDPreconditions(string(p.object.UID))})
		if apierrors.IsConflict(err) {
			return nil // another pod has its name
		}
		return client.IgnoreNotFound(err)
	})
	_ = n.until(ctx, func() bool { return p.current() == nil })
	n.change(func() { delete(n.workers, p.object.UID) })
}

// live runs the pod during one boot. It reports whether its containers have ended for good.
func (p *pod) live(boot, wanted context.Context) (ended bool) {
	ctx, cancel := both(boot, wanted)
	var helpers, containers sync.WaitGroup
	defer helpers.Wait()
	defer cancel()
	if !retry(ctx, "set up "+p.String(), func() error { return p.setUp(boot, ctx) }) ||
		!retry(ctx, "initialize "+p.String(), func() error { return p.initialize(boot, ctx) }) {
		return false
	}
	for _, m := range p.mounts {
		helpers.Go(func() { m.keepExpanded(boot, ctx) })
	}
	helpers.Go(func() { p.runEphemeralContainers(boot, ctx) })
	for _, c := range p.containers {
		containers.Go(func() { c.keepRunning(boot, ctx) })
	}
	containers.Wait()
	p.node.change(func() { ended = !slices.ContainsFunc(p.containers, func(c *process) bool { return !c.endedForGood() }) })
	return ended
}

// setUp mounts the claims and creates the network. Waits end with ctx, but a call that has
// begun goes on when the pod is deleted.
func (p *pod) setUp(boot, ctx context.Context) error {
	for _, v := range p.object.Spec.Volumes {
		if p.claimOf(v) == nil {
			continue
		}
		if p.mounts[v.Name] == nil {
			m, err := newMount(ctx, p, v)
			if err != nil {
				return p.warn("FailedMount", err)
			}
			p.mounts[v.Name] = m
		}
		if err := p.mounts[v.Name].setUp(boot, ctx); err != nil {
			if p.mounts[v.Name].block() {
				return p.warn("FailedMapVolume", err)
			}
			return p.warn("FailedMount", err)
		}
	}
	return p.createNetwork(boot)
}

// initialize runs the init containers in their order. The pod's status does not list them.
func (p *pod) initialize(boot, ctx context.Context) error {
	for i := range p.object.Spec.InitContainers {
		c := newProcess(p, &p.object.Spec.InitContainers[i])
		if err := c.runOnce(boot, ctx); err != nil {
			return err
		}
		if code := c.status.State.Terminated.ExitCode; code != 0 {
			return p.warn("BackOff", fmt.Errorf("init container %s has exit code %d", c.spec.Name, code))
		}
	}
	return nil
}

func (p *pod) cleanUp(boot context.Context) error {
	for _, m := range p.mounts {
		if err := m.unpublish(boot); err != nil {
			return err
		}
	}
	if err := p.deleteNetwork(boot); err != nil {
		return err
	}
	_, err := p.node.Guest.Output(boot, "rm", "-rf", "--one-file-system", "--", p.dir())
	return err
}

// warn records an error as an Event of the pod, and returns it.
func (p *pod) warn(reason string, err error) error {
	if !p.deleted() {
		p.node.events.Event(p.object, corev1.EventTypeWarning, reason, err.Error())
	}
	return fmt.Errorf("%s: %w", reason, err)
}
