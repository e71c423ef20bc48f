// Package app wires distort-agent: one process from options to running
// controllers. Tests run the same wiring on a host of their own.
package app

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/go-logr/logr"
	"go.opentelemetry.io/otel/attribute"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/config"
	"sigs.k8s.io/controller-runtime/pkg/healthz"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/distort-io/distort/modules/agent/internal/controller/attachment"
	"github.com/distort-io/distort/modules/agent/internal/controller/pool"
	"github.com/distort-io/distort/modules/agent/internal/controller/reconcileutil"
	"github.com/distort-io/distort/modules/agent/internal/controller/record"
	"github.com/distort-io/distort/modules/agent/internal/controller/report"
	"github.com/distort-io/distort/modules/agent/internal/controller/snapshot"
	"github.com/distort-io/distort/modules/agent/internal/controller/volume"
	"github.com/distort-io/distort/modules/agent/internal/controller/wipe"
	"github.com/distort-io/distort/modules/agent/internal/export"
	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/agent/internal/telemetry"
	"github.com/distort-io/distort/modules/agent/internal/telemetry/metrics"
	"github.com/distort-io/distort/modules/api/tracing"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/nvmeof/spdk/lvol"
)

// component is the name in events.
const component = "distort-agent"

// Run runs distort-agent until the context ends.
func Run(ctx context.Context, o Options) error {
	// When the node goes down, the reader of the log may end first. By default the next line would then end the agent.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)
	collectLessAtFirst()
	logger := logr.FromSlogHandler(slog.NewJSONHandler(os.Stderr, &slog.HandlerOptions{Level: o.LogLevel}))
	ctrl.SetLogger(logger)
	host, err := OpenHost(ctx, o, logger)
	if err != nil {
		return err
	}
	cfg, err := restConfig(o)
	if err != nil {
		return err
	}
	return Serve(ctx, cfg, o, host, logger)
}

// flushTimeout bounds the export of the last spans.
const flushTimeout = 3 * time.Second

// Serve runs distort-agent on a host until the context ends.
func Serve(ctx context.Context, cfg *rest.Config, o Options, host Host, logger logr.Logger) error {
	tracer, err := telemetry.FromEnv(ctx, os.Getenv, attribute.String("service.name", component), attribute.String("k8s.node.name", o.NodeName))
	if err != nil {
		return err
	}
	mgr, err := New(ctx, cfg, o, host, tracer)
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

// New makes the manager with every controller and does not start it. Its cache
// holds the objects of this node only. A nil tracer makes no spans.
func New(ctx context.Context, cfg *rest.Config, o Options, host Host, tracer *telemetry.Tracer) (manager.Manager, error) {
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{
		v1alpha1.AddToScheme, coordinationv1.AddToScheme, corev1.AddToScheme, eventsv1.AddToScheme, storagev1.AddToScheme,
	} {
		if err := add(scheme); err != nil {
			return nil, fmt.Errorf("create the scheme: %w", err)
		}
	}
	skipNames := true // several agents share a process in tests
	mgr, err := ctrl.NewManager(cfg, manager.Options{
		Scheme:                 scheme,
		Cache:                  cacheOptions(o),
		Controller:             config.Controller{SkipNameValidation: &skipNames},
		Metrics:                server.Options{BindAddress: o.MetricsBindAddress},
		HealthProbeBindAddress: o.HealthProbeBindAddress,
		PprofBindAddress:       o.PprofBindAddress,
	})
	if err != nil {
		return nil, fmt.Errorf("create the manager: %w", err)
	}
	gate, uevents := volume.NewGate(), report.NewUevents()
	if host.Health != nil {
		host.Health.Changed = uevents.Poke
	}
	if host.Namer != nil {
		host.Namer.Cache, host.Namer.Live = mgr.GetClient(), mgr.GetAPIReader()
	}
	node, err := NewBackends(host, o, mgr.GetClient(), mgr.GetAPIReader())
	if err != nil {
		return nil, err
	}
	exporter := export.NewExporter(mgr.GetClient(), node.Exports, node.Portals, node.Hardware)
	exporter.History = host.History
	exporter.SPDKPorts = map[v1alpha1.Transport]int32{v1alpha1.TransportTCP: o.SPDK.TCPPort, v1alpha1.TransportRDMA: o.SPDK.RDMAPort}
	exporter.UseKey(host.Key)
	exporter.Replaced = node.Endpoints.Replaced
	exporter.UseCaches(host.Caches)
	check, err := addVolumes(ctx, mgr, o, host, node, exporter, tracer, gate, uevents.Poke)
	if err != nil {
		return nil, err
	}
	if err := addReports(mgr, o, host, node, gate, uevents, check); err != nil {
		return nil, err
	}
	rescan := func() { check.Now(); uevents.Poke() }
	node.Endpoints.Changed = rescan
	flusher := &shutdown{exporter: exporter, live: mgr.GetAPIReader(), options: o, done: make(chan struct{})}
	if err := errors.Join(mgr.Add(node.Endpoints), addSPDK(mgr, host.SPDK, flusher, rescan)); err != nil {
		return nil, err
	}
	if err := mgr.AddHealthzCheck("ping", healthz.Ping); err != nil {
		return nil, fmt.Errorf("add liveness probe: %w", err)
	}
	if err := mgr.AddReadyzCheck("targets", started(gate)); err != nil {
		return nil, fmt.Errorf("add readiness probe: %w", err)
	}
	// At a shutdown the API server may be gone, and a discovery has no deadline.
	_, _ = mgr.GetRESTMapper().RESTMapping(storagev1.SchemeGroupVersion.WithKind("CSINode").GroupKind(), "v1")
	return mgr, mgr.Add(flusher)
}

// cacheOptions keep other nodes' objects out: an agent's load on the API server
// must not grow with the cluster.
func cacheOptions(o Options) cache.Options {
	inNamespace := map[string]cache.Config{o.Namespace: {}}
	ofNode := fields.OneTermEqualSelector("spec.nodeName", o.NodeName)
	named := fields.OneTermEqualSelector("metadata.name", o.NodeName)
	return cache.Options{
		DefaultTransform: cache.TransformStripManagedFields(),
		ByObject: map[client.Object]cache.ByObject{
			&v1alpha1.NVMePartition{}:        {Namespaces: inNamespace, Field: ofNode},
			&v1alpha1.NVMeVolumeAttachment{}: {Namespaces: inNamespace, Field: fields.OneTermEqualSelector("spec.targetNode", o.NodeName)},
			&v1alpha1.NVMeDevice{}:           {Field: ofNode},
			&v1alpha1.RDMAStorageNode{}:      {Field: named},
			&v1alpha1.Volume{}:               {Field: fields.OneTermEqualSelector("spec.ownerNode", o.NodeName)},
			&v1alpha1.Snapshot{}:             {Field: ofNode},
			&v1alpha1.StorageNode{}:          {Field: named},
			&corev1.Node{}:                   {Field: named},
		},
	}
}

// addVolumes adds the controllers that create, export and attach volumes. audited is called when the
// check of the exports has found other orphans than before.
func addVolumes(ctx context.Context, mgr manager.Manager, o Options, host Host, node Backends, exporter *export.Exporter, tracer *telemetry.Tracer, gate *volume.Gate, audited func()) (*export.Check, error) {
	c := mgr.GetClient()
	if err := objects.AddIndexes(ctx, mgr.GetFieldIndexer()); err != nil {
		return nil, err
	}
	restore := export.NewRestore(exporter, node.Drivers, host.Placeholders)
	delay := reconcileutil.Jittered(o.CheckInterval)
	check := export.NewCheck(c, export.NewVerifier(exporter, node.Drivers), delay, audited)
	for _, runnable := range []manager.Runnable{restore, check, gate.Watch(mgr.GetCache())} {
		if err := mgr.Add(runnable); err != nil {
			return nil, fmt.Errorf("add to the manager: %w", err)
		}
	}
	measured := metrics.Source{Cache: c, Orphans: check.Orphans, Sessions: check.Sessions, Health: host.Health}
	if host.SPDK != nil {
		measured.Traffic = lvol.New(host.SPDK.Client).Stats
	}
	metrics.Node(measured)

	recorder := tracing.Events(mgr.GetEventRecorder(component))
	pools, err := pool.NewReporter(pool.Config{Client: c, Recorder: recorder, NodeName: o.NodeName, ZFS: host.ZFS, Portals: node.Portals, Endpoints: node.Endpoints, Delay: reconcileutil.Jittered(o.ScanInterval)})
	if err != nil {
		return nil, err
	}
	volumes, err := volume.New(volume.Config{
		Client: c, Recorder: recorder, NodeName: o.NodeName, Drivers: node.Drivers, Exporter: exporter, Samples: pools,
		Started: gate, Restored: restore.Done(), Delay: delay, Tracer: tracer,
	})
	if err != nil {
		return nil, err
	}
	snapshots := &snapshot.Reconciler{Client: c, Recorder: recorder, NodeName: o.NodeName, Drivers: node.Drivers, Delay: delay, Tracer: tracer}
	attachments := &attachment.Reconciler{
		Client: c, Recorder: recorder, NodeName: o.NodeName, Drivers: node.Drivers, Exporter: exporter,
		Counters: host.Counters, Latest: volumes.Latest, Restored: restore.Done(), Delay: delay, Tracer: tracer,
	}
	records := &record.Reconciler{Client: c, Drivers: node.Drivers, History: host.History, Started: gate.Opened()}
	err = errors.Join(pools.SetupWithManager(mgr), records.SetupWithManager(mgr),
		volumes.SetupWithManager(mgr, check), snapshots.SetupWithManager(mgr), attachments.SetupWithManager(mgr))
	if err != nil {
		return nil, fmt.Errorf("set up the controllers: %w", err)
	}
	return check, nil
}

// addReports adds the reporters of this node.
func addReports(mgr manager.Manager, o Options, host Host, node Backends, gate *volume.Gate, uevents *report.Uevents, check *export.Check) error {
	var spdk func(context.Context) metav1.Condition
	if host.SPDK != nil {
		spdk = host.SPDK.condition
	}
	var managers func() []v1alpha1.VolumeManager
	if host.LVM != nil {
		managers = host.LVM.Managers
	}
	reporter, err := report.New(report.Config{
		Zeroing: host.Zeroing, CannotAuthenticate: cannotAuthenticate(host.Key, node.Exports),
		VolumeManagers: managers, Health: host.Health, Recorder: mgr.GetEventRecorder(component),
		SPDK: spdk, Client: mgr.GetClient(), Live: mgr.GetAPIReader(), NodeName: o.NodeName, Hardware: node.Hardware, Addresses: node.Endpoints, Media: node.Prober,
		Tables: drive.DriversIn(node.Drivers), Orphans: check.Orphans, Unseen: check.Unseen, Ready: gate.IsOpen,
		TCPPort: o.TCPPort, RDMAPort: o.RDMAPort, Delay: reconcileutil.Jittered(o.ScanInterval),
	})
	if err != nil {
		return err
	}
	if host.Wiper != nil {
		if err := (&wipe.Reconciler{Wiper: *host.Wiper, Client: mgr.GetClient(), Live: mgr.GetAPIReader(), Namespace: o.Namespace}).SetupWithManager(mgr); err != nil {
			return fmt.Errorf("set up the wiper: %w", err)
		}
	}
	if err := reporter.SetupWithManager(mgr, uevents.Changed()); err != nil {
		return fmt.Errorf("set up the reporter: %w", err)
	}
	leases, err := report.NewLeaseClient(mgr.GetConfig(), client.Options{Scheme: mgr.GetScheme(), Mapper: mgr.GetRESTMapper()})
	if err != nil {
		return err
	}
	for _, runnable := range []manager.Runnable{
		uevents,
		&report.Heartbeat{Client: leases, NodeName: o.NodeName, Namespace: o.Namespace},
		// The node becomes Ready when the gate opens, not with the next scan.
		manager.RunnableFunc(func(ctx context.Context) error {
			select {
			case <-gate.Opened():
				uevents.Poke()
			case <-ctx.Done():
			}
			return nil
		}),
	} {
		if err := mgr.Add(runnable); err != nil {
			return fmt.Errorf("add to the manager: %w", err)
		}
	}
	return nil
}

// addSPDK adds what runs SPDK's target and notices when it has restarted.
func addSPDK(mgr manager.Manager, s *SPDK, flusher *shutdown, again func()) error {
	if s == nil {
		return nil
	}
	for _, run := range []manager.RunnableFunc{flusher.outlivedBy(s.run), func(ctx context.Context) error { return s.watch(ctx, again) }} {
		if err := mgr.Add(run); err != nil {
			return fmt.Errorf("add to the manager: %w", err)
		}
	}
	return nil
}

// started is the readiness probe: the targets were rebuilt.
func started(gate *volume.Gate) healthz.Checker {
	return func(*http.Request) error {
		if !gate.IsOpen() {
			return errors.New("not every volume was reconciled yet")
		}
		return nil
	}
}
