package app

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/failover"
	"github.com/distort-io/distort/modules/manager/internal/controller/upkeep"
)

// Options are the settings of distort-manager, a flag each.
type Options struct {
	// Namespace of DISTORT's own objects: Leases and leader election.
	Namespace string
	// DefaultNetworkDomain is the network domain of a storage node that no
	// StorageNode describes.
	DefaultNetworkDomain string
	// TopologyKey is the node label by which PersistentVolumes name network domains.
	TopologyKey string
	// MaxRebuildsPerNode is how many rebuilds of replicas may involve one node at a time.
	MaxRebuildsPerNode int
	// DrainGuardTemplate names the PodTemplate of drain guards; empty means that there are none.
	DrainGuardTemplate string
	// NFSServerTemplate names the PodTemplate of the servers of shared volumes; empty means that there are none.
	NFSServerTemplate string
	// AnnotateNodes keeps autoscalers away from the nodes that store volumes.
	AnnotateNodes bool
	// ReplaceStuckPlugins deletes the pods of node plugins that cannot end.
	ReplaceStuckPlugins bool
	// WatchNodes lets the manager see which nodes are unreachable. The chart of version 0.1.0 does not permit that.
	WatchNodes bool
	// PodFailover moves the pods of a node that has been unreachable for PodFailoverDelay.
	PodFailover      bool
	PodFailoverDelay time.Duration
	// TrimSchedule and VerifySchedule are in the syntax of a CronJob; empty means never. One node takes part in
	// MaxUpkeepPerNode of those jobs at a time.
	TrimSchedule, VerifySchedule string
	MaxUpkeepPerNode             int
	// AutoClaim is a list of autoclaim.Rule as JSON.
	AutoClaim string
	// Idle makes the program do nothing, as the pod of a drain guard.
	Idle bool
	// LeaderElect lets one of several replicas work. Without it there must be one.
	LeaderElect bool
	// LeaseDuration is how long another replica waits for a silent leader before
	// it takes over. The leader gives up after two thirds of it.
	LeaseDuration time.Duration
	// HealthProbeBindAddress serves /healthz and /readyz; "0" turns it off.
	HealthProbeBindAddress string
	// MetricsBindAddress serves /metrics; "0" turns it off.
	MetricsBindAddress string
	// PprofBindAddress serves /debug/pprof; empty turns it off.
	PprofBindAddress string
	// Kubeconfig is a file; empty means the pod's own service account, or KUBECONFIG.
	Kubeconfig string
	// KubeAPIQPS and KubeAPIBurst limit the requests to the API server.
	KubeAPIQPS   float32
	KubeAPIBurst int
	// LogLevel is the least level that is logged.
	LogLevel slog.Level
}

// Defaults are the options without flags. The environment variable
// POD_NAMESPACE names the namespace.
func Defaults(getenv func(string) string) Options {
	o := Options{
		Namespace: getenv("POD_NAMESPACE"), DefaultNetworkDomain: v1alpha1.DefaultNetworkDomain, LeaderElect: true, LeaseDuration: 15 * time.Second,
		HealthProbeBindAddress: ":8081", MetricsBindAddress: "0", TopologyKey: v1alpha1.TopologyKey, KubeAPIQPS: 100, KubeAPIBurst: 200, MaxRebuildsPerNode: 2,
		DrainGuardTemplate: getenv("DISTORT_DRAIN_GUARD_TEMPLATE"), AnnotateNodes: getenv("DISTORT_ANNOTATE_NODES") == "true",
		WatchNodes: getenv("DISTORT_WATCH_NODES") == "true", PodFailoverDelay: 10 * time.Second,
		ReplaceStuckPlugins: getenv("DISTORT_REPLACE_STUCK_PLUGINS") == "true",
		NFSServerTemplate:   getenv("DISTORT_NFS_SERVER_TEMPLATE"),
		TrimSchedule:        getenv("DISTORT_TRIM_SCHEDULE"), VerifySchedule: getenv("DISTORT_VERIFY_SCHEDULE"), MaxUpkeepPerNode: 2,
	}
	if o.Namespace == "" {
		o.Namespace = v1alpha1.DefaultNamespace
	}
	return o
}

// Parse reads the command line.
func Parse(args []string, getenv func(string) string) (Options, error) {
	o := Defaults(getenv)
	flags := pflag.NewFlagSet("distort-manager", pflag.ContinueOnError)
	flags.StringVar(&o.Namespace, "namespace", o.Namespace, "namespace of DISTORT's own objects (POD_NAMESPACE)")
	flags.StringVar(&o.DefaultNetworkDomain, "default-network-domain", o.DefaultNetworkDomain, "network domain of storage nodes that no StorageNode describes")
	flags.StringVar(&o.TopologyKey, "topology-key", o.TopologyKey, "node label by which PersistentVolumes name network domains; as for distort-csi")
	flags.IntVar(&o.MaxRebuildsPerNode, "max-rebuilds-per-node", o.MaxRebuildsPerNode, "how many rebuilds of replicas one node may carry out, receive or migrate away at a time")
	flags.StringVar(&o.DrainGuardTemplate, "drain-guard-template", o.DrainGuardTemplate, "PodTemplate of the pods that make a drain wait for replicas; default none (DISTORT_DRAIN_GUARD_TEMPLATE)")
	flags.StringVar(&o.NFSServerTemplate, "nfs-server-template", o.NFSServerTemplate, "PodTemplate of the NFS servers of shared volumes; default none (DISTORT_NFS_SERVER_TEMPLATE)")
	flags.BoolVar(&o.AnnotateNodes, "annotate-nodes", o.AnnotateNodes, "keep autoscalers from removing nodes that store volumes (DISTORT_ANNOTATE_NODES)")
	flags.BoolVar(&o.ReplaceStuckPlugins, "replace-stuck-plugins", o.ReplaceStuckPlugins, "delete the pods of node plugins that no longer answer or cannot end (DISTORT_REPLACE_STUCK_PLUGINS)")
	flags.BoolVar(&o.WatchNodes, "watch-nodes", o.WatchNodes, "free the rebuild slots of unreachable nodes, and follow the annotation force-detach-node (DISTORT_WATCH_NODES)")
	flags.BoolVar(&o.PodFailover, "pod-failover", false, "fence and delete the pods of unreachable nodes, and restart pods whose volume has failed; implies --watch-nodes")
	flags.DurationVar(&o.PodFailoverDelay, "pod-failover-delay", o.PodFailoverDelay, "how long Kubernetes must have marked a node as unreachable before its pods fail over")
	flags.StringVar(&o.TrimSchedule, "trim-schedule", o.TrimSchedule, "when thin volumes are trimmed, as for a CronJob; default never (DISTORT_TRIM_SCHEDULE)")
	flags.StringVar(&o.VerifySchedule, "verify-schedule", o.VerifySchedule, "when replicas are compared, as for a CronJob; default never (DISTORT_VERIFY_SCHEDULE)")
	flags.IntVar(&o.MaxUpkeepPerNode, "max-upkeep-per-node", o.MaxUpkeepPerNode, "how many trims and comparisons one node takes part in at a time")
	flags.StringVar(&o.AutoClaim, "auto-claim", "", "rules by which blank drives are claimed, as JSON; see the chart's value autoClaim")
	flags.BoolVar(&o.Idle, "idle", false, "do nothing until a signal comes, as the pod of a drain guard")
	flags.BoolVar(&o.LeaderElect, "leader-elect", o.LeaderElect, "let one of several replicas work, by the Lease "+leaderElectionID)
	flags.DurationVar(&o.LeaseDuration, "leader-elect-lease-duration", o.LeaseDuration, "how long another replica waits for a silent leader before it takes over")
	flags.StringVar(&o.HealthProbeBindAddress, "health-probe-bind-address", o.HealthProbeBindAddress, "address of /healthz and /readyz, 0 for none")
	flags.StringVar(&o.MetricsBindAddress, "metrics-bind-address", o.MetricsBindAddress, "address of /metrics, 0 for none")
	flags.StringVar(&o.PprofBindAddress, "pprof-bind-address", "", "address of /debug/pprof, which asks for no credentials; default none")
	flags.StringVar(&o.Kubeconfig, "kubeconfig", o.Kubeconfig, "kubeconfig file; without it KUBECONFIG or the pod's service account")
	flags.Float32Var(&o.KubeAPIQPS, "kube-api-qps", o.KubeAPIQPS, "requests per second to the API server")
	flags.IntVar(&o.KubeAPIBurst, "kube-api-burst", o.KubeAPIBurst, "requests to the API server that may come at once")
	flags.TextVar(&o.LogLevel, "log-level", o.LogLevel, "least level that is logged: DEBUG, INFO, WARN or ERROR")
	if err := flags.Parse(args); err != nil {
		return Options{}, err
	}
	if flags.NArg() > 0 {
		return Options{}, fmt.Errorf("unexpected argument %q: distort-manager takes flags alone", flags.Arg(0))
	}
	return o, o.Validate()
}

func (o Options) watchesNodes() bool { return o.WatchNodes || o.PodFailover }

func (o Options) schedules() (trim, verify upkeep.Schedule, err error) {
	if trim, err = upkeep.ParseSchedule(o.TrimSchedule); err != nil {
		return trim, verify, fmt.Errorf("--trim-schedule (the chart's upkeep.trim) %w", err)
	}
	if verify, err = upkeep.ParseSchedule(o.VerifySchedule); err != nil {
		return trim, verify, fmt.Errorf("--verify-schedule (the chart's upkeep.verify) %w", err)
	}
	return trim, verify, nil
}

// minLeaseDuration leaves a leader time for more than one renewal.
const minLeaseDuration = 3 * time.Second

// Validate reports what is wrong with the options.
func (o Options) Validate() error {
	var errs []error
	if problems := validation.IsDNS1123Label(o.Namespace); len(problems) > 0 {
		errs = append(errs, fmt.Errorf("--namespace %q: %s", o.Namespace, strings.Join(problems, "; ")))
	}
	if problems := validation.IsQualifiedName(o.TopologyKey); len(problems) > 0 {
		errs = append(errs, fmt.Errorf("--topology-key %q: must be a label key, such as %s", o.TopologyKey, v1alpha1.TopologyKey))
	}
	if problems := validation.IsValidLabelValue(o.DefaultNetworkDomain); len(problems) > 0 || o.DefaultNetworkDomain == "" {
		errs = append(errs, fmt.Errorf("--default-network-domain %q: must be a label value and not empty", o.DefaultNetworkDomain))
	}
	if o.KubeAPIQPS <= 0 || o.KubeAPIBurst <= 0 {
		errs = append(errs, fmt.Errorf("--kube-api-qps %v and --kube-api-burst %d: must be above 0", o.KubeAPIQPS, o.KubeAPIBurst))
	}
	if o.MaxRebuildsPerNode < 1 {
		errs = append(errs, fmt.Errorf("--max-rebuilds-per-node %d: must be at least 1", o.MaxRebuildsPerNode))
	}
	if o.MaxUpkeepPerNode < 1 {
		errs = append(errs, fmt.Errorf("--max-upkeep-per-node %d: must be at least 1", o.MaxUpkeepPerNode))
	}
	if _, _, err := o.schedules(); err != nil {
		errs = append(errs, err)
	}
	if o.PodFailover && o.PodFailoverDelay < failover.MinDelay {
		errs = append(errs, fmt.Errorf("--pod-failover-delay %v: must be at least %v", o.PodFailoverDelay, failover.MinDelay))
	}
	if o.LeaseDuration < minLeaseDuration {
		errs = append(errs, fmt.Errorf("--leader-elect-lease-duration %v: must be at least %v", o.LeaseDuration, minLeaseDuration))
	}
	return errors.Join(errs...)
}
