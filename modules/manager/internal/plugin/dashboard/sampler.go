package dashboard

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/manager/internal/diagnose/explain"
	"github.com/distort-io/distort/modules/manager/internal/plugin/top"
)

const (
	// sampleInterval is the shortest time between two samples of a node.
	sampleInterval = 2 * time.Second
	// timePerNode makes the interval longer in a large cluster, since each sample is a connection through the API server.
	timePerNode = 100 * time.Millisecond
	// retryInterval is the shortest time before a node is tried again after an error.
	retryInterval = 10 * time.Second
	// sampleGrace is how long a sample still counts after the next one was due.
	sampleGrace = 20 * time.Second
	// maxReads is how many nodes are read at the same time.
	maxReads = 32
)

// PluginReader reads the I/O counters of a node plugin. top.Plugins is one.
type PluginReader interface {
	ReadPod(context.Context, *corev1.Pod) (top.Sample, error)
}

// sampler measures the I/O of each node by itself, so that a dead node does not hold up the others.
type sampler struct {
	reader client.Reader
	// namespace is DISTORT's.
	namespace string
	plugins   PluginReader
	places    chan struct{}
	running   sync.WaitGroup

	mu    sync.Mutex
	nodes map[string]*nodeSamples
	// err says why no node can be read.
	err error
}

// nodeSamples is what is known of one node.
type nodeSamples struct {
	reading bool
	// due is when the node is read next.
	due   time.Time
	last  top.Sample
	loads []top.Volume
	err   error
}

// expired is true after no browser has looked for a while.
func (n *nodeSamples) expired() bool { return time.Since(n.due) > sampleGrace }

func newSampler(reader client.Reader, namespace string, plugins PluginReader) *sampler {
	return &sampler{reader: reader, namespace: namespace, plugins: plugins, places: make(chan struct{}, maxReads), nodes: map[string]*nodeSamples{}}
}

// start begins to read the nodes that are due, and does not wait for them.
func (s *sampler) start(ctx context.Context) {
	pods, err := s.pluginPods(ctx)
	interval := max(sampleInterval, time.Duration(len(pods))*timePerNode)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.err = err
	maps.DeleteFunc(s.nodes, func(name string, _ *nodeSamples) bool { return pods[name] == nil })
	for name, pod := range pods {
		if s.nodes[name] == nil {
			s.nodes[name] = &nodeSamples{}
		}
		node := s.nodes[name]
		if node.reading || time.Now().Before(node.due) {
			continue
		}
		node.reading = true
		s.running.Go(func() { s.read(ctx, pod, node, interval) })
	}
}

// wait returns when all reads have ended.
func (s *sampler) wait() { s.running.Wait() }

// pluginPods returns a plugin for each node. A node has two while its plugin is replaced.
func (s *sampler) pluginPods(ctx context.Context) (map[string]*corev1.Pod, error) {
	var pods corev1.PodList
	labels := client.MatchingLabels{explain.NameLabel: explain.NameValue, explain.ComponentLabel: string(explain.CSINode)}
	if err := s.reader.List(ctx, &pods, client.InNamespace(s.namespace), labels); err != nil {
		return nil, fmt.Errorf("find the node plugins: %w", err)
	}
	if len(pods.Items) == 0 {
		return nil, fmt.Errorf("namespace %s has no node plugin; --driver-namespace names the one that DISTORT is installed in", s.namespace)
	}
	byNode := map[string]*corev1.Pod{}
	for i := range pods.Items {
		pod := &pods.Items[i]
		if pod.Spec.NodeName == "" {
			continue
		}
		if byNode[pod.Spec.NodeName] == nil || explain.PodReady(pod) {
			byNode[pod.Spec.NodeName] = pod
		}
	}
	return byNode, nil
}

func (s *sampler) read(ctx context.Context, pod *corev1.Pod, node *nodeSamples, interval time.Duration) {
	select {
	case <-ctx.Done():
		return
	case s.places <- struct{}{}:
	}
	sample, err := s.plugins.ReadPod(ctx, pod)
	<-s.places
	if err != nil {
		interval = max(interval, retryInterval)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	next := nodeSamples{due: time.Now().Add(interval), last: sample, err: err}
	if !node.expired() {
		next.loads = top.Between(pod.Spec.NodeName, node.last, sample)
	}
	*node = next
}

// loads returns the latest rates of all nodes.
func (s *sampler) loads() []top.Volume {
	s.mu.Lock()
	defer s.mu.Unlock()
	var all []top.Volume
	for _, name := range slices.Sorted(maps.Keys(s.nodes)) {
		if node := s.nodes[name]; !node.expired() {
			all = append(all, node.loads...)
		}
	}
	return all
}

// failures says why the I/O of some nodes is missing.
func (s *sampler) failures() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.err != nil {
		return []string{s.err.Error()}
	}
	var all []string
	for name, node := range s.nodes {
		if node.err != nil {
			all = append(all, fmt.Sprintf("node %s: %v", name, node.err))
		}
	}
	slices.Sort(all)
	return all
}
