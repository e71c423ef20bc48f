// Package standin takes the place of kubelet in the fast lab. It runs on the host, where
// it costs next to nothing, and leaves to a guest only the containers and the kernel's work.
//
// For each node it keeps the Node and its Lease, runs the pods, registers the CSI plugin and
// calls it in kubelet's order, and serves kubectl exec and kubectl logs. It knows as much of a
// pod's spec as the chart and the suites use. A pod that asks for more gets an Event that says so.
package standin

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/scheme"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	listers "k8s.io/client-go/listers/core/v1"
	discoverylisters "k8s.io/client-go/listers/discovery/v1"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/record"

	"github.com/distort-io/distort/e2e/internal/lab/layers"
)

// Port is where the API server reaches the stand-in, for all nodes.
const Port = 10250

// Config is the lab as the stand-in sees it.
type Config struct {
	// Client may do everything.
	Client kubernetes.Interface
	// CA is the certificate by which pods know the API server.
	CA       string
	Machines []Machine
	Images   layers.Store
	// LogDir gets the output of containers.
	LogDir string
	// Listener is at Port, and admits only the API server.
	Listener net.Listener
}

// cluster is what the nodes share.
type cluster struct {
	Config
	events    record.EventRecorder
	nodes     listers.NodeLister
	pods      listers.PodLister
	claims    listers.PersistentVolumeClaimLister
	volumes   listers.PersistentVolumeLister
	services  listers.ServiceLister
	endpoints discoverylisters.EndpointSliceLister

	// mutex guards the fields that change, also those of nodes and pods.
	mutex   sync.Mutex
	changed chan struct{}
	workers map[types.UID]*pod
}

// Run serves the nodes until ctx ends.
func Run(ctx context.Context, config Config) error {
	broadcaster := record.NewBroadcaster(record.WithContext(ctx))
	broadcaster.StartRecordingToSink(&typedcorev1.EventSinkImpl{Interface: config.Client.CoreV1().Events("")})
	factory := informers.NewSharedInformerFactory(config.Client, 0)
	core, endpoints := factory.Core().V1(), factory.Discovery().V1().EndpointSlices()
	c := &cluster{
		Config: config, changed: make(chan struct{}), workers: map[types.UID]*pod{},
		events: broadcaster.NewRecorder(scheme.Scheme, corev1.EventSource{Component: "kubelet"}),
		nodes:  core.Nodes().Lister(), pods: core.Pods().Lister(), claims: core.PersistentVolumeClaims().Lister(), volumes: core.PersistentVolumes().Lister(),
		services: core.Services().Lister(), endpoints: endpoints.Lister(),
	}
	nodes := map[string]*node{}
	for _, machine := range config.Machines {
		nodes[machine.Name] = &node{cluster: c, Machine: machine, inUse: map[string]*volume{}}
	}
	changed := func(object any) {
		c.change(func() {
			if p, ok := object.(*corev1.Pod); ok && nodes[p.Spec.NodeName] != nil && c.workers[p.UID] == nil {
				c.workers[p.UID] = newPod(nodes[p.Spec.NodeName], p)
				go c.workers[p.UID].run(ctx)
			}
		})
	}
	handler := cache.ResourceEventHandlerFuncs{AddFunc: changed, UpdateFunc: func(_, object any) { changed(object) }, DeleteFunc: func(any) { changed(nil) }}
	for _, informer := range []cache.SharedIndexInformer{
		core.Nodes().Informer(), core.Pods().Informer(), core.PersistentVolumeClaims().Informer(), core.PersistentVolumes().Informer(),
		core.Services().Informer(), endpoints.Informer(),
	} {
		if _, err := informer.AddEventHandler(handler); err != nil {
			return err
		}
	}
	factory.Start(ctx.Done())
	for _, n := range nodes {
		go n.run(ctx)
	}
	if err := c.serve(ctx); ctx.Err() == nil {
		return err
	}
	return nil
}

// change changes what the mutex guards, and wakes all who wait.
func (c *cluster) change(do func()) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	do()
	close(c.changed)
	c.changed = make(chan struct{})
}

// until waits for a condition on the API's objects and on what the mutex guards, which it holds for it.
func (c *cluster) until(ctx context.Context, condition func() bool) error {
	for ctx.Err() == nil {
		c.mutex.Lock()
		changed, met := c.changed, condition()
		c.mutex.Unlock()
		if met {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
		}
	}
	return ctx.Err()
}

// A failed step is tried again sooner than kubelet would, which waits up to two minutes.
const firstRetry, longestRetry = 250 * time.Millisecond, 4 * time.Second

// retry repeats a step until it succeeds or ctx ends, and reports which.
func retry(ctx context.Context, what string, step func() error) bool {
	for delay := firstRetry; ctx.Err() == nil; delay = min(2*delay, longestRetry) {
		err := step()
		if err == nil {
			return true
		}
		if !errors.Is(err, context.Canceled) {
			slog.Warn(what, "error", err)
		}
		pause(ctx, delay)
	}
	return false
}

func pause(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}

// both returns a context that ends with either of two.
func both(a, b context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(a)
	stop := context.AfterFunc(b, cancel)
	if b.Err() != nil {
		cancel()
	}
	return ctx, func() { stop(); cancel() }
}
