package app

import (
	"context"
	"os"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"github.com/distort-io/distort/modules/agent/internal/export"
)

const (
	// shutdownPatience is how long the marker may come after SIGTERM: systemd ends containers and creates it at the same time.
	shutdownPatience = 3 * time.Second
	// flushLimit keeps the flush within the 30 s after which kubelet kills a container.
	flushLimit = 20 * time.Second
)

// shutdown flushes the volatile write caches when the whole node goes down, and not only the agent's pod.
type shutdown struct {
	exporter *export.Exporter
	live     client.Reader
	options  Options
	volatile []export.Volatile
}

// flushingManager ends with its shutdown.
type flushingManager struct {
	manager.Manager
	shutdown *shutdown
}

func withShutdown(mgr manager.Manager, s *shutdown) (manager.Manager, error) {
	return flushingManager{mgr, s}, mgr.Add(s)
}

func (m flushingManager) Start(ctx context.Context) error {
	err := m.Manager.Start(ctx)
	if err == nil { // else a controller may still be running
		m.shutdown.run(context.WithoutCancel(ctx))
	}
	return err
}

// Start implements manager.Runnable. It reads what run needs while the cache still answers.
func (s *shutdown) Start(ctx context.Context) error {
	<-ctx.Done()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), shutdownPatience)
	defer cancel()
	if volatile, err := s.exporter.ListVolatile(ctx); err != nil {
		log.FromContext(ctx).Error(err, "the volumes with volatile write caches are not known")
	} else {
		s.volatile = volatile
	}
	return nil
}

// run is called when the controllers have stopped.
func (s *shutdown) run(ctx context.Context) {
	if len(s.volatile) == 0 || !s.nodeGoesDown(ctx) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, flushLimit)
	defer cancel()
	if err := s.exporter.FlushForShutdown(ctx, s.volatile); err != nil {
		log.FromContext(ctx).Error(err, "the node goes down, and its write caches were not flushed; pods of volatile volumes must be restarted afterwards")
		return
	}
	log.FromContext(ctx).Info("the node goes down; write caches are flushed, and hosts queue their I/O", "volumes", len(s.volatile))
}

// nodeGoesDown looks for the marker file, and for the condition that kubelet sets before a graceful shutdown.
func (s *shutdown) nodeGoesDown(ctx context.Context) bool {
	err := wait.PollUntilContextTimeout(ctx, 100*time.Millisecond, shutdownPatience, true, func(context.Context) (bool, error) {
		_, missing := os.Lstat(s.options.ShutdownMarker)
		return missing == nil, nil
	})
	if err == nil {
		return true
	}
	ctx, cancel := context.WithTimeout(ctx, shutdownPatience)
	defer cancel()
	var own corev1.NodeList // an agent may list nodes, and not get one
	return s.live.List(ctx, &own, client.MatchingFields{"metadata.name": s.options.NodeName}) == nil && len(own.Items) == 1 &&
		slices.ContainsFunc(own.Items[0].Status.Conditions, func(c corev1.NodeCondition) bool {
			return c.Type == corev1.NodeReady && strings.Contains(c.Message, "node is shutting down")
		})
}
