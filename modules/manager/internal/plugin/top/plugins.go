package top

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/portforward"
	"k8s.io/client-go/transport/spdy"
	"k8s.io/streaming/pkg/httpstream"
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
			readings[i].Sample, readings[i].Err = p.read(ctx, &pods.Items[i])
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

func (p Plugins) read(ctx context.Context, pod *corev1.Pod) (Sample, error) {
	// client-go would log each connection that is closed.
	ctx, cancel := context.WithTimeout(logr.NewContext(ctx, logr.Discard()), p.Timeout)
	defer cancel()
	port, err := p.forward(ctx, pod)
	if err != nil {
		return Sample{}, fmt.Errorf("forward a port of pod %s: %w", pod.Name, err)
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, fmt.Sprintf("http://127.0.0.1:%d/metrics/volumes", port), nil)
	if err != nil {
		return Sample{}, err
	}
	request.Close = true
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return Sample{}, fmt.Errorf("pod %s does not answer: %w", pod.Name, err)
	}
	defer response.Body.Close()
	switch response.StatusCode {
	case http.StatusOK:
		return Parse(response.Body, time.Now())
	case http.StatusNotFound:
		return Sample{}, fmt.Errorf("pod %s is too old to count I/O; upgrade it", pod.Name)
	}
	return Sample{}, fmt.Errorf("pod %s answers %s", pod.Name, response.Status)
}

// forward returns a local port that leads to the pod until ctx ends.
func (p Plugins) forward(ctx context.Context, pod *corev1.Pod) (uint16, error) {
	remote := healthPort(pod)
	if remote == 0 {
		return 0, errors.New("it has no port named health")
	}
	dialer, err := p.dialer(pod)
	if err != nil {
		return 0, err
	}
	ready, ended := make(chan struct{}), make(chan error, 1)
	forwarder, err := portforward.NewOnAddressesForStreamingWithContext(ctx, dialer, []string{"127.0.0.1"}, []string{fmt.Sprint(":", remote)}, ready, io.Discard, io.Discard)
	if err != nil {
		return 0, err
	}
	go func() { ended <- forwarder.ForwardPorts() }()
	select {
	case <-ctx.Done():
		return 0, ctx.Err()
	case err := <-ended:
		return 0, errors.Join(err, ctx.Err())
	case <-ready:
	}
	ports, err := forwarder.GetPorts()
	if err != nil {
		return 0, err
	}
	return ports[0].Local, nil
}

// dialer tries WebSockets first, which pass more proxies.
func (p Plugins) dialer(pod *corev1.Pod) (httpstream.Dialer, error) {
	url := p.Clientset.CoreV1().RESTClient().Post().Namespace(pod.Namespace).Resource("pods").Name(pod.Name).SubResource("portforward").URL()
	transport, upgrader, err := spdy.RoundTripperFor(p.Config)
	if err != nil {
		return nil, err
	}
	tunnel, err := portforward.NewSPDYOverWebsocketDialerForStreamingWithLogger(logr.Discard(), url, p.Config)
	if err != nil {
		return nil, err
	}
	direct := spdy.NewDialerForStreaming(upgrader, &http.Client{Transport: transport}, http.MethodPost, url)
	return portforward.NewFallbackDialerForStreaming(tunnel, direct, func(err error) bool {
		return httpstream.IsUpgradeFailure(err) || httpstream.IsHTTPSProxyError(err)
	}), nil
}

func healthPort(pod *corev1.Pod) int32 {
	for _, container := range pod.Spec.Containers {
		for _, port := range container.Ports {
			if port.Name == "health" {
				return port.ContainerPort
			}
		}
	}
	return 0
}
