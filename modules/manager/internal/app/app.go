// Package app wires distort-manager: one process from options to running
// controllers. Tests run the same wiring.
package app

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"time"

	"github.com/go-logr/logr"
	"go.opentelemetry.io/otel/attribute"
	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	policyv1 "k8s.io/api/policy/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/tools/events"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/config"
	"sigs.k8s.io/controller-runtime/pkg/healthz"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/distort-io/distort/modules/api/tracing"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/autoclaim"
	"github.com/distort-io/distort/modules/manager/internal/controller/capacity"
	"github.com/distort-io/distort/modules/manager/internal/controller/claim"
	"github.com/distort-io/distort/modules/manager/internal/controller/failover"
	"github.com/distort-io/distort/modules/manager/internal/controller/imports"
	"github.com/distort-io/distort/modules/manager/internal/controller/iolimits"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror"
	"github.com/distort-io/distort/modules/manager/internal/controller/nfsserver"
	"github.com/distort-io/distort/modules/manager/internal/controller/nodeguard"
	"github.com/distort-io/distort/modules/manager/internal/controller/nodehealth"
	"github.com/distort-io/distort/modules/manager/internal/controller/placement"
	"github.com/distort-io/distort/modules/manager/internal/controller/restore"
	"github.com/distort-io/distort/modules/manager/internal/controller/stagefailure"
	"github.com/distort-io/distort/modules/manager/internal/controller/stuckplugin"
	"github.com/distort-io/distort/modules/manager/internal/controller/upkeep"
	"github.com/distort-io/distort/modules/manager/internal/controller/verdict"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/binding"
	"github.com/distort-io/distort/modules/manager/internal/kube/heartbeat"
	"github.com/distort-io/distort/modules/manager/internal/kube/network"
	"github.com/distort-io/distort/modules/manager/internal/kube/nodes"
	"github.com/distort-io/distort/modules/manager/internal/kube/slim"
	"github.com/distort-io/distort/modules/manager/internal/scheduler/ledger"
	"github.com/distort-io/distort/modules/manager/internal/telemetry"
	"github.com/distort-io/distort/modules/manager/internal/telemetry/metrics"
)

// leaderElectionID is the name of the Lease that the working replica holds.
const leaderElectionID = "distort-manager"

// flushTimeout bounds the export of the last spans.
const flushTimeout = 3 * time.Second

// Run runs distort-manager until the context ends.
func Run(ctx context.Context, o Options) error {
	if o.Idle {
		<-ctx.Done()
		return nil
	}
	logger := logr.FromSlogHandler(slog.NewJSONHandler(os.Stderr, &slog.HandlerOptions{Level: o.LogLevel}))
	ctrl.SetLogger(logger)
	cfg, err := restConfig(o)
	if err != nil {
		return err
	}
	tracer, err := telemetry.FromEnv(ctx, os.Getenv, attribute.String("service.name", leaderElectionID))
	if err != nil {
		return err
	}
	mgr, err := New(ctx, cfg, o, time.Now, tracer)
	if err != nil {
		return err
	}
	err = mgr.Start(ctx)
	flush, done := context.WithTimeout(context.WithoutCancel(ctx), flushTimeout)
	defer done()
	if lost := tracer.Shutdown(flush); lost != nil {
		logger.Error(lost, "the last spans were not exported")
	}
	if err != nil {
		return fmt.Errorf("run controllers: %w", err)
	}
	return nil
}

func restConfig(o Options) (*rest.Config, error) {
	rules := clientcmd.NewDefaultClientConfigLoadingRules()
	rules.ExplicitPath = o.Kubeconfig
	cfg, err := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(rules, nil).ClientConfig()
	if err != nil {
		return nil, fmt.Errorf("find the API server: %w", err)
	}
	cfg.QPS, cfg.Burst = o.KubeAPIQPS, o.KubeAPIBurst
	return cfg, nil
}

// New makes the manager with every controller and does not start it. The clock
// is time.Now outside tests. A nil tracer makes no spans.
func New(ctx context.Context, cfg *rest.Config, o Options, clock func() time.Time, tracer *telemetry.Tracer) (manager.Manager, error) {
	mgr, err := newManager(cfg, o, toolscache.NewSharedIndexInformer)
	if err != nil {
		return nil, err
	}
	if err := addControllers(ctx, mgr, o, clock, tracer); err != nil {
		return nil, err
	}
	return mgr, nil
}

type informerFactory func(toolscache.ListerWatcher, runtime.Object, time.Duration, toolscache.Indexers) toolscache.SharedIndexInformer

// newManager makes the manager without controllers.
func newManager(cfg *rest.Config, o Options, informers informerFactory) (manager.Manager, error) {
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{
		v1alpha1.AddToScheme, appsv1.AddToScheme, coordinationv1.AddToScheme, corev1.AddToScheme, eventsv1.AddToScheme, policyv1.AddToScheme, storagev1.AddToScheme,
	} {
		if err := add(scheme); err != nil {
			return nil, fmt.Errorf("create the scheme: %w", err)
		}
	}
	local := map[string]cache.Config{o.Namespace: {}}
	skipNames := true // several managers share a process in tests
	mgr, err := ctrl.NewManager(cfg, manager.Options{
		Scheme: scheme,
		Cache: cache.Options{
			NewInformer:      informers,
			DefaultTransform: cache.TransformStripManagedFields(),
			ByObject: map[client.Object]cache.ByObject{
				&coordinationv1.Lease{}:          {Namespaces: maps.Clone(local)},
				&v1alpha1.NVMeVolumeAttachment{}: {Namespaces: maps.Clone(local)},
				&corev1.PersistentVolume{}:       {Transform: binding.Transform(network.Settings{TopologyKey: o.TopologyKey})},
				&v1alpha1.NVMePartition{}:        {Transform: slim.Partition},
				&corev1.Node{}:                   {Transform: nodes.Slim},
				&corev1.PodTemplate{}:            {Namespaces: maps.Clone(local)},
				&corev1.Pod{}:                    {Namespaces: maps.Clone(local), Label: nodeguard.Guards()},
				&policyv1.PodDisruptionBudget{}:  {Namespaces: maps.Clone(local), Label: nodeguard.Guards()},
			},
		},
		Controller:                    config.Controller{SkipNameValidation: &skipNames},
		Metrics:                       server.Options{BindAddress: o.MetricsBindAddress},
		HealthProbeBindAddress:        o.HealthProbeBindAddress,
		PprofBindAddress:              o.PprofBindAddress,
		LeaderElection:                o.LeaderElect,
		LeaderElectionID:              leaderElectionID,
		LeaderElectionNamespace:       o.Namespace,
		LeaderElectionReleaseOnCancel: true,
		LeaseDuration:                 ptr.To(o.LeaseDuration),
		RenewDeadline:                 ptr.To(o.LeaseDuration * 2 / 3),
		RetryPeriod:                   ptr.To(o.LeaseDuration / 7),
	})
	if err != nil {
		return nil, fmt.Errorf("create the manager: %w", err)
	}
	if err := mgr.AddHealthzCheck("ping", healthz.Ping); err != nil {
		return nil, fmt.Errorf("add liveness probe: %w", err)
	}
	if err := mgr.AddReadyzCheck("ping", healthz.Ping); err != nil {
		return nil, fmt.Errorf("add readiness probe: %w", err)
	}
	return mgr, nil
}

func addControllers(ctx context.Context, mgr manager.Manager, o Options, clock func() time.Time, tracer *telemetry.Tracer) error {
	heartbeats := heartbeat.NewTracker(clock)
	recorder := tracing.Events(mgr.GetEventRecorder(leaderElectionID))
	books := ledger.New(ledger.Options{
		Clock: clock, Heartbeats: heartbeats, DefaultDomain: v1alpha1.DomainName(o.DefaultNetworkDomain),
	})
	if err := books.Watch(ctx, mgr.GetCache()); err != nil {
		return fmt.Errorf("watch the inventory: %w", err)
	}
	bindings, err := binding.NewCache(ctx, mgr.GetCache())
	if err != nil {
		return err
	}
	metrics.Inventory(mgr.GetClient(), bindings)
	for name, setup := range map[string]func() error{
		"claim": func() error {
			r := &claim.Reconciler{
				Client: mgr.GetClient(), Live: mgr.GetAPIReader(), Ledger: books, Clock: clock, Recorder: recorder,
				Released: ledger.Source(books, releasedDrives, 0),
			}
			return r.SetupWithManager(ctx, mgr)
		},
		"placement": func() error {
			for _, kind := range []v1alpha1.VolumeKind{v1alpha1.KindNVMePartition, v1alpha1.KindVolume} {
				r := &placement.Reconciler{
					Kind: kind, Client: mgr.GetClient(), Live: mgr.GetAPIReader(), Ledger: books, Recorder: recorder, Tracer: tracer,
				}
				if err := r.SetupWithManager(mgr); err != nil {
					return err
				}
			}
			return nil
		},
		"capacity": func() error {
			return (&capacity.Reconciler{Client: mgr.GetClient(), Live: mgr.GetAPIReader(), Ledger: books}).SetupWithManager(mgr)
		},
		"nodehealth": func() error {
			r := &nodehealth.Reconciler{
				Client: mgr.GetClient(), Live: mgr.GetAPIReader(), Heartbeats: heartbeats, Clock: clock, Namespace: o.Namespace, Recorder: recorder,
			}
			return r.SetupWithManager(mgr)
		},
		"imports": func() error {
			return (&imports.Reconciler{Client: mgr.GetClient(), Live: mgr.GetAPIReader()}).SetupWithManager(ctx, mgr)
		},
		"verdict": func() error {
			return (&verdict.Reconciler{Client: mgr.GetClient(), Bindings: bindings, Namespace: o.Namespace, Clock: clock}).SetupWithManager(ctx, mgr)
		},
		"stage failures": func() error {
			return (&stagefailure.Reconciler{Client: mgr.GetClient(), Bindings: bindings, Recorder: recorder}).SetupWithManager(mgr)
		},
		"I/O limits": func() error {
			return (&iolimits.Reconciler{Client: mgr.GetClient(), Bindings: bindings, Recorder: recorder}).SetupWithManager(ctx, mgr)
		},
		"upkeep": func() (err error) {
			r := &upkeep.Reconciler{Client: mgr.GetClient(), Bindings: bindings, Recorder: recorder, Clock: clock, MaxPerNode: o.MaxUpkeepPerNode}
			if r.Trim, r.Verify, err = o.schedules(); err != nil || r.Trim.Never() && r.Verify.Never() {
				return err
			}
			return r.SetupWithManager(mgr)
		},
		"mirror": func() error {
			r := &mirror.Reconciler{
				Client: mgr.GetClient(), Live: mgr.GetAPIReader(), Bindings: bindings, Capacity: books, Recorder: recorder, Tracer: tracer, Clock: clock,
				Namespace: o.Namespace, DefaultDomain: v1alpha1.DomainName(o.DefaultNetworkDomain), MaxRebuilds: o.MaxRebuildsPerNode, WatchNodes: o.watchesNodes(),
			}
			return r.SetupWithManager(ctx, mgr)
		},
		"pod failover": func() error {
			if !o.watchesNodes() {
				return nil
			}
			r := &failover.Reconciler{
				Client: mgr.GetClient(), Live: mgr.GetAPIReader(), Bindings: bindings, Recorder: recorder, Clock: clock,
				Namespace: o.Namespace, Enabled: o.PodFailover, Delay: o.PodFailoverDelay,
			}
			return r.SetupWithManager(ctx, mgr)
		},
		"node guard": func() error { return addNodeGuards(ctx, mgr, o, recorder) },
		"NFS server": func() error {
			if o.NFSServerTemplate == "" {
				return nil
			}
			r := &nfsserver.Reconciler{
				Client: mgr.GetClient(), Live: mgr.GetAPIReader(), Bindings: bindings, Recorder: recorder, Clock: clock,
				Template: client.ObjectKey{Namespace: o.Namespace, Name: o.NFSServerTemplate},
			}
			return r.SetupWithManager(ctx, mgr)
		},
		"stuck plugin": func() error {
			if !o.ReplaceStuckPlugins {
				return nil
			}
			return (&stuckplugin.Reconciler{Client: mgr.GetClient(), Recorder: recorder, Clock: clock, Namespace: o.Namespace}).SetupWithManager(mgr)
		},
		"handles": func() error {
			return (&restore.Handles{Client: mgr.GetClient(), Bindings: bindings}).SetupWithManager(mgr)
		},
		"restored claims": func() error {
			return (&restore.Claims{Client: mgr.GetClient(), Bindings: bindings, Recorder: recorder}).SetupWithManager(ctx, mgr)
		},
		"auto claim": func() error {
			rules, err := autoclaim.Parse(o.AutoClaim)
			if len(rules) == 0 {
				return err
			}
			return (&autoclaim.Reconciler{Client: mgr.GetClient(), Namespace: o.Namespace, Rules: rules}).SetupWithManager(mgr)
		},
		"deleted sources": func() error { return (&restore.Sources{Client: mgr.GetClient()}).SetupWithManager(ctx, mgr) },
		"restored attachments": func() error {
			return (&restore.Attachments{Client: mgr.GetClient(), Live: mgr.GetAPIReader()}).SetupWithManager(ctx, mgr)
		},
		"revocation": func() error {
			return (&nodehealth.RevocationReconciler{Client: mgr.GetClient(), Recorder: recorder}).SetupWithManager(ctx, mgr)
		},
	} {
		if err := setup(); err != nil {
			return fmt.Errorf("set up the %s controller: %w", name, err)
		}
	}
	return nil
}

// addNodeGuards adds the controllers that need permissions for nodes and pods, if the options ask for them.
func addNodeGuards(ctx context.Context, mgr manager.Manager, o Options, recorder events.EventRecorder) (err error) {
	if o.AnnotateNodes {
		err = (&nodeguard.Marks{Client: mgr.GetClient()}).SetupWithManager(ctx, mgr)
	}
	if err == nil && o.DrainGuardTemplate != "" {
		template := client.ObjectKey{Namespace: o.Namespace, Name: o.DrainGuardTemplate}
		err = (&nodeguard.Drains{Client: mgr.GetClient(), Live: mgr.GetAPIReader(), Recorder: recorder, Template: template}).SetupWithManager(mgr)
	}
	return err
}

// releasedDrives enqueues the claims of drives that lost a partition.
func releasedDrives(change ledger.Change) []claim.Request {
	var requests []claim.Request
	for _, serial := range change.Released {
		requests = append(requests, claim.Request{Serial: serial})
	}
	return requests
}
