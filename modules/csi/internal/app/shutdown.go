package app

import (
	"context"
	"errors"
	"math"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node"
	"github.com/distort-io/distort/modules/csi/internal/node/attachment"
	"github.com/distort-io/distort/modules/csi/internal/node/host/systemd"
	"github.com/distort-io/distort/modules/csi/internal/node/listwatch"
	"github.com/distort-io/distort/modules/csi/internal/node/nodeshutdown"
	"github.com/distort-io/distort/modules/csi/internal/node/quiesce"
	"github.com/distort-io/distort/modules/csi/internal/node/trim"
)

// announceTimeout is longer than storage nodes wait for the news of a shutdown.
const announceTimeout = 3 * time.Second

// hookTimeout bounds one request to systemd.
const hookTimeout = 30 * time.Second

// stateTimeout bounds the first question whether systemd shuts the host down.
const stateTimeout = 10 * time.Second

// startNode makes the Node service, has it look after what is staged, and
// prepares the end of the node.
func (p *parts) startNode(ctx context.Context, o Options, config *rest.Config, host Host, log logr.Logger) error {
	// This comes first, and does not depend on the API server.
	freezer := quiesce.Freezer{Kernel: host.Quiesce, Dir: filepath.Join(o.pluginDir(), "frozen")}
	thaw := freezer.Leftovers()
	p.group.Go(func() error {
		if err := thaw(); err != nil {
			log.Error(err, "a volume may still be frozen")
		}
		return nil
	})
	hook := nodeshutdown.Hook{Units: host.Units, PluginDir: o.pluginDir(), GracePeriod: o.ShutdownGracePeriod}
	var installed atomic.Bool
	if host.Units != nil {
		p.group.Go(func() error {
			installed.Store(installHook(ctx, hook, log) && hook.GracePeriod > 0)
			return nil
		})
	}
	c, err := newNodeClient(config)
	if err != nil {
		return err
	}
	s, err := p.newNode(ctx, o, config, c, host, log)
	if err != nil {
		return err
	}
	beforeEnd := func() {
		if installed.Load() {
			p.outlastPods(ctx, hook, log)
		}
	}
	p.beforeEnd.Store(&beforeEnd)
	if host.Quiesce != nil {
		attachments, err := listwatch.Attachments(config, c.Scheme(), o.Namespace, o.NodeID)
		if err != nil {
			return err
		}
		answers := attachment.Client{Client: c}
		quiescer := &quiesce.Server{Freezer: freezer, Stacks: s, Answers: answers, Limits: p.limits, Log: log}
		observers := []attachment.Observer{quiescer, s.Caches(), &node.Expansions{Server: p.node, Answers: answers, Log: log}, &node.Reconnects{Stacks: s}}
		if host.Trim != nil {
			observers = append(observers, &trim.Server{Kernel: host.Trim, Stacks: s, Answers: answers, Log: log})
		}
		if p.limits != nil {
			observers = append(observers, p.limits)
		}
		p.group.Go(func() error {
			attachment.Watch(logr.NewContext(ctx, log), attachments, observers...)
			quiescer.Wait()
			return nil
		})
	}
	p.group.Go(func() error {
		<-ctx.Done()
		// When the program fails by itself, its node does not go down.
		if p.asked.Err() != nil && nodeGoesDown(context.WithoutCancel(p.asked), o, c, host.Units, log) {
			end := context.WithoutCancel(p.asked)
			p.group.Go(func() error {
				p.announceShutdown(end)
				return nil
			})
			p.group.Go(func() error {
				p.limits.LiftAll(end)
				return nil
			})
			s.FailFast(end)
		}
		return nil
	})
	return nil
}

// announceShutdown makes storage nodes that shut down too go on serving this one. The API server may be gone.
func (p *parts) announceShutdown(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, announceTimeout)
	defer cancel()
	_ = p.announcer.Write(ctx, v1alpha1.FeatureShuttingDown)
}

// outlastPods returns at once unless systemd shuts the host down. The plugin then goes on working until the pods
// have saved their data, so that their I/O still waits through an outage, and fails over.
func (p *parts) outlastPods(ctx context.Context, hook nodeshutdown.Hook, log logr.Logger) {
	asking, cancel := context.WithTimeout(ctx, stateTimeout)
	defer cancel()
	if stopping, _ := hook.Units.Stopping(asking); !stopping {
		return // nodeGoesDown asks again, and logs the error
	}
	p.announceShutdown(ctx)
	p.group.Go(func() error {
		p.limits.LiftAll(ctx)
		return nil
	})
	if err := hook.AwaitPods(ctx); err != nil {
		log.Error(err, "the plugin ends before the pods")
	}
}

// installHook tries until it succeeds, since systemd does not answer while it reloads or is upgraded.
// It reports whether the host has the unit.
func installHook(ctx context.Context, hook nodeshutdown.Hook, log logr.Logger) (installed bool) {
	delay := wait.Backoff{Duration: time.Second, Factor: 2, Steps: math.MaxInt, Cap: 10 * time.Minute}.DelayFunc()
	// The only error is the end of ctx.
	_ = delay.Until(ctx, true, true, func(ctx context.Context) (bool, error) {
		ctx, cancel := context.WithTimeout(ctx, hookTimeout)
		defer cancel()
		err := hook.Install(ctx)
		if errors.Is(err, systemd.ErrAbsent) {
			log.Info("the host does not run systemd; it must stop pods before its network at a shutdown")
			return true, nil
		}
		if err != nil {
			log.Error(err, "a reboot without a drain may lose what pods have not flushed", "unit", nodeshutdown.UnitName)
		}
		installed = err == nil
		return installed, nil
	})
	return installed
}

// nodeGoesDown reports whether the program was asked to end because its node goes
// down. Connections are left as they are when only the pod does.
func nodeGoesDown(ctx context.Context, o Options, c client.Reader, units nodeshutdown.Units, log logr.Logger) bool {
	d := nodeshutdown.Detector{
		Marker: o.ShutdownMarker, Patience: o.ShutdownPatience, Units: units,
		Node: func(ctx context.Context) (*corev1.Node, error) {
			var n corev1.Node
			return &n, c.Get(ctx, types.NamespacedName{Name: o.NodeID}, &n)
		},
	}
	if d.Marker == none {
		d.Marker = ""
	}
	sign, down, err := d.GoingDown(ctx)
	switch {
	case down:
		log.Info("the node goes down", "sign", sign)
	case err != nil:
		log.Error(err, "cannot tell whether the node goes down; connections stay as they are")
	default:
		log.Info("the node stays; connections stay as they are")
	}
	return down
}
