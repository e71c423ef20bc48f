package app

import (
	"context"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/agent/internal/export"
	"github.com/distort-io/distort/modules/agent/internal/host/systemd"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const (
	// shutdownPatience is how long the marker may come after SIGTERM: systemd ends containers and creates it at the same time.
	shutdownPatience = 3 * time.Second
	// systemdTimeout bounds the question to systemd, which is busy when a shutdown begins.
	systemdTimeout = 15 * time.Second
	// hostPatience is how long after SIGTERM other nodes may say that they shut down too.
	hostPatience = 2 * time.Second
	// listLimit is how long a cache that has not synced yet is waited for.
	listLimit = 15 * time.Second
	// outliveLimit is how long after SIGTERM a managed target of SPDK waits for the flush. It needs the rest of the pod's grace period to end.
	outliveLimit = 15 * time.Second
)

// shutdown flushes the volatile write caches when the whole node goes down, and not only the agent's pod.
type shutdown struct {
	exporter *export.Exporter
	live     client.Reader
	options  Options
	// done is closed when Start has returned.
	done chan struct{}
}

// outlivedBy ends the context of run only after the flush. SPDK's drives can be flushed only while its target runs.
func (s *shutdown) outlivedBy(run func(context.Context) error) func(context.Context) error {
	return func(ctx context.Context) error {
		longer, cancel := context.WithCancel(context.WithoutCancel(ctx))
		defer cancel()
		stop := context.AfterFunc(ctx, func() {
			select {
			case <-s.done:
			case <-time.After(outliveLimit):
			}
			cancel()
		})
		defer stop()
		return run(longer)
	}
}

// Start implements manager.Runnable. It does not wait for the controllers, which a dead drive may hold up. It logs only
// at its end, since nobody may be reading the log.
func (s *shutdown) Start(ctx context.Context) error {
	defer close(s.done)
	<-ctx.Done()
	asked := time.Now()
	ctx = context.WithoutCancel(ctx)
	listing, cancel := context.WithTimeout(ctx, listLimit)
	defer cancel()
	volumes, err := s.exporter.ListVolatile(listing)
	if err == nil && (len(volumes) == 0 || !s.nodeGoesDown(ctx)) {
		return nil
	}
	if err == nil {
		<-time.After(time.Until(asked.Add(hostPatience)))
		s.dropLeavingHosts(ctx, volumes)
		err = s.exporter.FlushForShutdown(ctx, volumes)
	}
	if err != nil {
		log.FromContext(ctx).Error(err, "some write caches were not flushed; their pods must be restarted after a reboot", "seconds", time.Since(asked).Seconds())
	} else {
		log.FromContext(ctx).Info("the node goes down; write caches are flushed, and hosts queue their I/O", "volumes", len(volumes), "seconds", time.Since(asked).Seconds())
	}
	return nil
}

// dropLeavingHosts leaves out the volumes whose hosts all shut down too. Their pods need the storage for their last writes.
func (s *shutdown) dropLeavingHosts(ctx context.Context, volumes map[types.UID][]v1alpha1.NVMeVolumeAttachment) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	leaves := map[string]bool{s.options.NodeName: true}
	stays := func(a v1alpha1.NVMeVolumeAttachment) bool {
		if _, known := leaves[a.Spec.NodeID]; !known {
			node := &storagev1.CSINode{}
			leaves[a.Spec.NodeID] = s.live.Get(ctx, client.ObjectKey{Name: a.Spec.NodeID}, node) == nil &&
				slices.Contains(strings.Split(node.Annotations[v1alpha1.NodeFeaturesAnnotation], ","), v1alpha1.FeatureShuttingDown)
		}
		return !leaves[a.Spec.NodeID]
	}
	maps.DeleteFunc(volumes, func(_ types.UID, all []v1alpha1.NVMeVolumeAttachment) bool { return !slices.ContainsFunc(all, stays) })
}

// nodeGoesDown reports whether there is a sign of a shutdown. The marker file can come late, because systemd
// creates it only when all login sessions have ended. So systemd is asked too.
func (s *shutdown) nodeGoesDown(ctx context.Context) bool {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	answers := make(chan bool, 2)
	go func() { answers <- s.systemdIsStopping(ctx) }()
	go func() { answers <- s.markerOrCondition(ctx) }()
	for range cap(answers) {
		if <-answers {
			return true
		}
	}
	return false
}

// systemdIsStopping finds systemd's folder beside the marker file, in the host's /run.
func (s *shutdown) systemdIsStopping(ctx context.Context) bool {
	if s.options.ShutdownMarker == "" {
		return false
	}
	asking, cancel := context.WithTimeout(ctx, systemdTimeout)
	defer cancel()
	stopping, err := systemd.Dir(filepath.Join(filepath.Dir(s.options.ShutdownMarker), "systemd")).Stopping(asking)
	if err != nil && ctx.Err() == nil {
		log.FromContext(ctx).Error(err, "cannot ask systemd whether the node goes down")
	}
	return stopping
}

// markerOrCondition looks for the marker file, and for the condition that kubelet sets before a graceful shutdown.
func (s *shutdown) markerOrCondition(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, shutdownPatience)
	defer cancel()
	var graceful atomic.Bool
	go func() {
		var own corev1.NodeList // an agent may list nodes, and not get one
		graceful.Store(s.live.List(ctx, &own, client.MatchingFields{"metadata.name": s.options.NodeName}) == nil && len(own.Items) == 1 &&
			slices.ContainsFunc(own.Items[0].Status.Conditions, func(c corev1.NodeCondition) bool {
				return c.Type == corev1.NodeReady && strings.Contains(c.Message, "node is shutting down")
			}))
	}()
	return wait.PollUntilContextCancel(ctx, 100*time.Millisecond, true, func(context.Context) (bool, error) {
		_, missing := os.Lstat(s.options.ShutdownMarker)
		return missing == nil || graceful.Load(), nil
	}) == nil
}
