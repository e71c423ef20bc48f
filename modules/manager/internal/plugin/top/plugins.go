package top

import (
	"context"
	"fmt"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/manager/internal/diagnose/explain"
)

// Plugins reads the node plugins through forwarded ports, as kubectl port-forward does. They serve their statistics on the
// port of their probes, which only their own node can reach.
type Plugins struct {
	Config    *rest.Config
	Clientset kubernetes.Interface
	Reader    client.Reader
	// Namespace is the one that DISTORT is installed in.
	Namespace string
	// Timeout bounds the reading of one node.
	Timeout time.Duration
}

// Reading is the sample of a node, or why there is none.
type Reading struct {
	Sample
	Err error
}

// Read returns a reading for each node that has a plugin, by the node's name.
func (p Plugins) Read(ctx context.Context) (map[string]Reading, error) {
	const atOnce = 32
	var pods corev1.PodList
	labels := client.MatchingLabels{explain.NameLabel: explain.NameValue, explain.ComponentLabel: string(explain.CSINode)}
	if err := p.Reader.List(ctx, &pods, client.InNamespace(p.Namespace), labels); err != nil {
		return nil, fmt.Errorf("list the node plugins: %w", err)
	} else if len(pods.Items) == 0 {
		return nil, fmt.Errorf("namespace %s has no node plugin; --driver-namespace names the one that DISTORT is installed in", p.Namespace)
	}
	readings, places := make([]Reading, len(pods.Items)), make(chan struct{}, atOnce)
	var running sync.WaitGroup
	for i := range pods.Items {
		places <- struct{}{}
		running.Go(func() {
			readings[i].Sample, readings[i].Err = p.ReadPod(ctx, &pods.Items[i])
			<-places
		})
	}
	running.Wait()
	byNode := map[string]Reading{}
	for i, pod := range pods.Items {
		// A node has two while its plugin is replaced.
		if other, found := byNode[pod.Spec.NodeName]; pod.Spec.NodeName != "" && (!found || other.Err != nil) {
			byNode[pod.Spec.NodeName] = readings[i]
		}
	}
	return byNode, ctx.Err()
}
