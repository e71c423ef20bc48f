package app

import (
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/distort-io/distort/modules/agent/internal/host/pci"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage/lvol/spdkdrive"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/nvmeof/spdk/supervisor"
)

// Options are the settings of distort-agent, a flag each.
type Options struct {
	// NodeName is the Kubernetes node that the agent runs on.
	NodeName string
	// Namespace holds the driver's objects: partitions, attachments, Leases.
	Namespace string
	// Kubeconfig is a file; empty means the pod's own service account, or KUBECONFIG.
	Kubeconfig string
	// KubeAPIQPS and KubeAPIBurst limit the requests to the API server.
	KubeAPIQPS   float32
	KubeAPIBurst int

	// ConfigfsRoot, SysfsRoot, ProcfsRoot and DevRoot are where the host's file
	// systems are mounted.
	ConfigfsRoot, SysfsRoot, ProcfsRoot, DevRoot string
	// LoadModules loads the kernel's target modules at the start.
	LoadModules bool
	// NFS exports datasets through the node's nfsd.
	NFS bool

	// SPDK is the target of backend spdk; without a socket the node has none.
	SPDK SPDKOptions

	// TCPInterface is the network interface that NVMe/TCP targets listen on; empty
	// means TCPAddresses.
	TCPInterface string
	TCPAddresses []string
	// RDMAInterfaces, RDMANetworks and TCPNetworks narrow the addresses that targets listen on.
	RDMAInterfaces, RDMANetworks, TCPNetworks []string
	// UdevRulesDir is where the udev rules for volumes are installed; empty installs none.
	UdevRulesDir string
	// StateDir holds the node's key; empty: hosts are not authenticated.
	StateDir string
	// ShutdownMarker is a file that exists while the node goes down; empty is none.
	ShutdownMarker string
	// KeepWriteCaches leaves the write caches of drives and zvols on.
	KeepWriteCaches bool
	// NoLocalPath has pods on this node reach its volumes through the target.
	NoLocalPath bool
	// NoWriteCounters keeps the writes to replicas from being counted.
	NoWriteCounters bool
	// TCPPort, RDMAPort and TLSPort are the ports of the targets.
	TCPPort, RDMAPort, TLSPort int32
	// DeviceDeny lists drives that are never touched, by serial number or PCI address.
	DeviceDeny []string
	// SharedSerials are patterns of serial numbers that several NVMe drives have.
	SharedSerials []string
	// BlockDevices are the paths of loop devices, virtio disks and SATA/SCSI disks that
	// are in the inventory beside the NVMe drives.
	BlockDevices []string
	// ScanInterval and CheckInterval are the longest times between two scans of the
	// hardware and at the exports; the shortest are half of them.
	ScanInterval, CheckInterval time.Duration

	// HealthProbeBindAddress serves /healthz and /readyz; "0" turns it off.
	HealthProbeBindAddress string
	// MetricsBindAddress serves /metrics; "0" turns it off.
	MetricsBindAddress string
	// PprofBindAddress serves /debug/pprof; empty turns it off.
	PprofBindAddress string
	// LogLevel is the least level that is logged.
	LogLevel slog.Level
}

// SPDKOptions are the settings of backend spdk.
type SPDKOptions struct {
	// Socket is that of the target's RPC server.
	Socket string
	// Target is the path of nvmf_tgt, which the agent then starts and keeps running;
	// empty: somebody else does.
	Target string
	// Plan is what a target gets that the agent starts.
	Plan spdkdrive.Plan
	// InterruptMode has that target wait for events instead of polling.
	InterruptMode bool
	// TCPPort and RDMAPort are those of the target; zero: the same as the kernel's.
	TCPPort, RDMAPort int32
}

// modules are the kernel modules of the targets.
func (o Options) modules() []string {
	all := []string{"nvmet", "nvmet-tcp", "nvmet-rdma", "loop", "dm-mod", "dm-thin-pool"}
	if o.SPDK.Socket != "" {
		// SPDK reaches RDMA adapters through rdma_ucm.
		all = append(all, pci.VFIO, pci.UIO, "rdma_ucm")
	}
	return all
}

// defaultSPDKSocket is that of a target that the agent starts.
const defaultSPDKSocket = "/run/distort-spdk/spdk.sock"

// Defaults are the options without flags. The environment variables NODE_NAME,
// POD_NAMESPACE and NODE_IP, which a pod has from its fieldRefs, name node,
// namespace and address.
func Defaults(getenv func(string) string) Options {
	o := Options{
		NodeName: getenv("NODE_NAME"), Namespace: getenv("POD_NAMESPACE"), KubeAPIQPS: 50, KubeAPIBurst: 100,
		ConfigfsRoot: "/sys/kernel/config", SysfsRoot: "/sys", ProcfsRoot: "/proc", DevRoot: "/dev",
		TCPPort: 4420, RDMAPort: 4421, TLSPort: 4422, ScanInterval: time.Minute, CheckInterval: time.Minute,
		UdevRulesDir:           getenv("DISTORT_UDEV_RULES_DIR"),
		StateDir:               getenv("DISTORT_STATE_DIR"),
		ShutdownMarker:         getenv("DISTORT_SHUTDOWN_MARKER"),
		KeepWriteCaches:        getenv("DISTORT_KEEP_WRITE_CACHES") == "true",
		NoLocalPath:            getenv("DISTORT_NO_LOCAL_PATH") == "true",
		HealthProbeBindAddress: ":8081", MetricsBindAddress: "0",
		SPDK: SPDKOptions{
			Socket: getenv("DISTORT_SPDK_SOCKET"), Target: getenv("DISTORT_SPDK_TARGET"),
			Plan: spdkdrive.Plan{CoreMask: "0x1", MemoryMiB: 512, SmallBuffers: 8192, LargeBuffers: 1024, Queues: 117},
		},
	}
	if o.Namespace == "" {
		o.Namespace = v1alpha1.DefaultNamespace
	}
	if ip := getenv("NODE_IP"); ip != "" {
		o.TCPAddresses = []string{ip}
	}
	return o
}

// Parse reads the command line.
func Parse(args []string, getenv func(string) string) (Options, error) {
	o := Defaults(getenv)
	flags := pflag.NewFlagSet("distort-agent", pflag.ContinueOnError)
	flags.StringVar(&o.NodeName, "node-name", o.NodeName, "Kubernetes node that the agent runs on (NODE_NAME)")
	flags.StringVar(&o.Namespace, "namespace", o.Namespace, "namespace of the driver's objects (POD_NAMESPACE)")
	flags.StringVar(&o.Kubeconfig, "kubeconfig", o.Kubeconfig, "kubeconfig file; without it KUBECONFIG or the pod's service account")
	flags.Float32Var(&o.KubeAPIQPS, "kube-api-qps", o.KubeAPIQPS, "requests per second to the API server")
	flags.IntVar(&o.KubeAPIBurst, "kube-api-burst", o.KubeAPIBurst, "requests to the API server that may come at once")
	flags.StringVar(&o.ConfigfsRoot, "configfs-root", o.ConfigfsRoot, "where the host's configfs is mounted; nvmet is below it")
	flags.StringVar(&o.SysfsRoot, "sysfs-root", o.SysfsRoot, "where the host's sysfs is mounted")
	flags.StringVar(&o.ProcfsRoot, "procfs-root", o.ProcfsRoot, "where the host's procfs is mounted: its process 1 has the host's mounts")
	flags.StringVar(&o.DevRoot, "dev-root", o.DevRoot, "where the host's device nodes are; the kernel must know them under this path")
	flags.BoolVar(&o.LoadModules, "load-modules", o.LoadModules, "load nvmet, nvmet-tcp, nvmet-rdma, loop, dm-mod and dm-thin-pool with modprobe at the start; with SPDK also vfio-pci, uio_pci_generic and rdma_ucm")
	flags.BoolVar(&o.NFS, "nfs", o.NFS, "export datasets through the NFS server of the node, with its exportfs and mount")
	flags.StringVar(&o.TCPInterface, "tcp-interface", o.TCPInterface, "network interface whose addresses NVMe/TCP targets listen on")
	flags.StringSliceVar(&o.TCPAddresses, "tcp-address", o.TCPAddresses, "address that NVMe/TCP targets listen on, instead of --tcp-interface; may be given again (NODE_IP)")
	flags.StringSliceVar(&o.TCPNetworks, "tcp-cidr", o.TCPNetworks, "NVMe/TCP targets listen only on addresses in this network; may be given again")
	flags.StringSliceVar(&o.RDMAInterfaces, "rdma-interface", o.RDMAInterfaces, "NVMe/RDMA targets listen only on addresses of this network interface; may be given again")
	flags.StringSliceVar(&o.RDMANetworks, "rdma-cidr", o.RDMANetworks, "NVMe/RDMA targets listen only on addresses in this network; may be given again")
	flags.StringVar(&o.UdevRulesDir, "udev-rules-dir", o.UdevRulesDir, "where the host's /etc/udev/rules.d is mounted, for rules that keep the host from activating what is inside volumes (DISTORT_UDEV_RULES_DIR)")
	flags.Int32Var(&o.TCPPort, "tcp-port", o.TCPPort, "port of NVMe/TCP targets")
	flags.Int32Var(&o.RDMAPort, "rdma-port", o.RDMAPort, "port of NVMe/RDMA targets")
	flags.Int32Var(&o.TLSPort, "tls-port", o.TLSPort, "port of NVMe/TCP targets with TLS")
	flags.StringVar(&o.ShutdownMarker, "shutdown-marker", o.ShutdownMarker, "file that exists while the node goes down, at which volatile write caches are flushed (DISTORT_SHUTDOWN_MARKER)")
	flags.BoolVar(&o.NoLocalPath, "no-local-path", o.NoLocalPath, "have pods on this node reach its volumes through the target, as pods on other nodes do (DISTORT_NO_LOCAL_PATH)")
	flags.BoolVar(&o.NoWriteCounters, "no-write-counters", false, "do not count the writes to replicas; they are then compared as a whole after a crash of their pod's node")
	flags.BoolVar(&o.KeepWriteCaches, "keep-write-caches", o.KeepWriteCaches, "leave the write caches of drives and zvols on; their pods must then be restarted after a power loss (DISTORT_KEEP_WRITE_CACHES)")
	flags.StringVar(&o.StateDir, "state-dir", o.StateDir, "folder of the node's key, history and note of an orderly shutdown, which must survive a reboot; without it hosts are not authenticated (DISTORT_STATE_DIR)")
	flags.StringSliceVar(&o.SharedSerials, "shared-serials", nil, "serial numbers that several NVMe drives have, with * for any text; those drives are identified by node and PCI address")
	flags.StringSliceVar(&o.DeviceDeny, "device-deny", o.DeviceDeny, "drive that is never touched, by serial number or PCI address; may be given again")
	flags.StringSliceVar(&o.BlockDevices, "block-devices", o.BlockDevices, "further devices for the inventory: /dev/loopN, or stable paths below /dev of virtio and SATA/SCSI disks; comma-separated or given again")
	flags.DurationVar(&o.ScanInterval, "scan-interval", o.ScanInterval, "longest time between two scans of the hardware; the shortest is half of it")
	flags.DurationVar(&o.CheckInterval, "check-interval", o.CheckInterval, "longest time between two checks of the exports; the shortest is half of it")
	flags.StringVar(&o.SPDK.Socket, "spdk-socket", o.SPDK.Socket, "RPC socket of an SPDK target, which then serves volumes of backend spdk (DISTORT_SPDK_SOCKET); with --spdk-target "+defaultSPDKSocket+" unless given")
	flags.StringVar(&o.SPDK.Target, "spdk-target", o.SPDK.Target, "path of an nvmf_tgt that the agent starts and keeps running (DISTORT_SPDK_TARGET)")
	flags.StringVar(&o.SPDK.Plan.CoreMask, "spdk-core-mask", o.SPDK.Plan.CoreMask, "CPUs of that target, in hexadecimal")
	flags.IntVar(&o.SPDK.Plan.MemoryMiB, "spdk-memory", o.SPDK.Plan.MemoryMiB, "MiB of huge pages that it takes; for a target that somebody else runs, what that has")
	flags.IntVar(&o.SPDK.Plan.SmallBuffers, "spdk-small-buffers", o.SPDK.Plan.SmallBuffers, "its small I/O buffers, of 8 KiB")
	flags.IntVar(&o.SPDK.Plan.LargeBuffers, "spdk-large-buffers", o.SPDK.Plan.LargeBuffers, "its large I/O buffers, of 132 KiB")
	flags.IntVar(&o.SPDK.Plan.Queues, "spdk-queues", o.SPDK.Plan.Queues, "queues of all hosts that are expected, the admin queues included; a target whose memory or I/O buffers would not do gets no new volumes")
	flags.Int32Var(&o.SPDK.TCPPort, "spdk-tcp-port", 0, "its port of NVMe/TCP, so that the kernel can export beside it; --tcp-port unless given")
	flags.Int32Var(&o.SPDK.RDMAPort, "spdk-rdma-port", 0, "its port of NVMe/RDMA, so that the kernel can export beside it; --rdma-port unless given")
	flags.BoolVar(&o.SPDK.InterruptMode, "spdk-interrupt-mode", false, "have it wait for events instead of polling")
	flags.StringVar(&o.HealthProbeBindAddress, "health-probe-bind-address", o.HealthProbeBindAddress, "address of /healthz and /readyz, 0 for none")
	flags.StringVar(&o.MetricsBindAddress, "metrics-bind-address", o.MetricsBindAddress, "address of /metrics, 0 for none")
	flags.StringVar(&o.PprofBindAddress, "pprof-bind-address", "", "address of /debug/pprof, which asks for no credentials; default none")
	flags.TextVar(&o.LogLevel, "log-level", o.LogLevel, "least level that is logged: DEBUG, INFO, WARN or ERROR")
	if err := flags.Parse(args); err != nil {
		return Options{}, err
	}
	if flags.NArg() > 0 {
		return Options{}, fmt.Errorf("unexpected argument %q: distort-agent takes flags alone", flags.Arg(0))
	}
	// An installation that has given the default to another target keeps starting.
	for !flags.Changed("tls-port") && (o.TLSPort == o.TCPPort || o.TLSPort == o.RDMAPort) {
		o.TLSPort++
	}
	if o.SPDK.Target != "" && o.SPDK.Socket == "" {
		o.SPDK.Socket = defaultSPDKSocket
	}
	if o.SPDK.Target == "" && o.SPDK.Socket != "" && !flags.Changed("spdk-memory") {
		o.SPDK.Plan.MemoryMiB = 0
	}
	return o, errors.Join(o.Validate(), refuseUnused(flags, o))
}

// refuseUnused refuses what is said of a target that there is none of, or of one that
// somebody else runs and only the agent's own can have.
func refuseUnused(flags *pflag.FlagSet, o Options) error {
	var errs []error
	for _, name := range []string{"spdk-core-mask", "spdk-small-buffers", "spdk-large-buffers", "spdk-interrupt-mode"} {
		if flags.Changed(name) && o.SPDK.Target == "" {
			errs = append(errs, fmt.Errorf("--%s %s: %w", name, flags.Lookup(name).Value, errManagedOnly))
		}
	}
	for _, name := range []string{"spdk-memory", "spdk-queues"} {
		if flags.Changed(name) && o.SPDK.Socket == "" {
			errs = append(errs, fmt.Errorf("--%s %s: needs --spdk-socket or --spdk-target", name, flags.Lookup(name).Value))
		}
	}
	return errors.Join(errs...)
}

// minInterval keeps the periodic looks from becoming a load of their own.
const minInterval = time.Second

// Validate reports what is wrong with the options.
func (o Options) Validate() error {
	var errs []error
	refuse := func(format string, args ...any) { errs = append(errs, fmt.Errorf(format, args...)) }
	if problems := validation.IsDNS1123Subdomain(o.NodeName); len(problems) > 0 {
		refuse("--node-name %q: %s", o.NodeName, strings.Join(problems, "; "))
	}
	if problems := validation.IsDNS1123Label(o.Namespace); len(problems) > 0 {
		refuse("--namespace %q: %s", o.Namespace, strings.Join(problems, "; "))
	}
	if o.KubeAPIQPS <= 0 || o.KubeAPIBurst <= 0 {
		refuse("--kube-api-qps %v and --kube-api-burst %d: must be above 0", o.KubeAPIQPS, o.KubeAPIBurst)
	}
	for flag, path := range map[string]string{
		"configfs-root": o.ConfigfsRoot, "sysfs-root": o.SysfsRoot, "procfs-root": o.ProcfsRoot, "dev-root": o.DevRoot,
	} {
		if !filepath.IsAbs(path) {
			refuse("--%s %q: must be an absolute path", flag, path)
		}
	}
	for _, path := range o.BlockDevices {
		if err := inventory.CheckBlockDevicePath(path); err != nil {
			refuse("--block-devices %q: %w", path, err)
		}
	}
	errs = append(errs, o.SPDK.validate()...)
	for flag, port := range map[string]int32{"tcp-port": o.TCPPort, "rdma-port": o.RDMAPort, "tls-port": o.TLSPort} {
		if port < 1 || port > 65535 {
			refuse("--%s %d: must be from 1 to 65535", flag, port)
		}
	}
	if o.TCPPort == o.RDMAPort {
		// An RDMA device over Ethernet may listen on the same address.
		refuse("--tcp-port and --rdma-port are both %d: they must differ", o.TCPPort)
	}
	if o.TLSPort == o.TCPPort || o.TLSPort == o.RDMAPort {
		refuse("--tls-port %d: must differ from --tcp-port and --rdma-port", o.TLSPort)
	}
	if port := o.SPDK.TCPPort; port < 0 || port > 65535 || port != 0 && slices.Contains([]int32{o.TCPPort, o.RDMAPort, o.TLSPort}, port) {
		refuse("--spdk-tcp-port %d: must be from 1 to 65535, and no other target's port", port)
	}
	if port := o.SPDK.RDMAPort; port < 0 || port > 65535 || port != 0 && slices.Contains([]int32{o.TCPPort, o.RDMAPort, o.TLSPort, o.SPDK.TCPPort}, port) {
		refuse("--spdk-rdma-port %d: must be from 1 to 65535, and no other target's port", port)
	}
	if o.StateDir != "" && !filepath.IsAbs(o.StateDir) {
		refuse("--state-dir %q: must be an absolute path", o.StateDir)
	}
	for flag, interval := range map[string]time.Duration{"scan-interval": o.ScanInterval, "check-interval": o.CheckInterval} {
		if interval < minInterval {
			refuse("--%s %s: must be at least %s", flag, interval, minInterval)
		}
	}
	return errors.Join(errs...)
}

// maxSocket is the longest path of a Unix socket.
const maxSocket = 107

func (o SPDKOptions) validate() []error {
	var errs []error
	if o.Socket != "" && (!filepath.IsAbs(o.Socket) || len(o.Socket) > maxSocket) {
		errs = append(errs, fmt.Errorf("--spdk-socket %q: must be an absolute path of at most %d bytes", o.Socket, maxSocket))
	}
	count := func(flag string, n int) {
		if n < 1 || n > 1<<20 {
			errs = append(errs, fmt.Errorf("--%s %d: must be from 1 to %d", flag, n, 1<<20))
		}
	}
	if o.Socket != "" {
		count("spdk-queues", o.Plan.Queues)
	}
	if o.Target != "" || o.Plan.MemoryMiB != 0 {
		count("spdk-memory", o.Plan.MemoryMiB)
	}
	if o.Target == "" {
		return errs
	}
	if !filepath.IsAbs(o.Target) {
		errs = append(errs, fmt.Errorf("--spdk-target %q: must be an absolute path", o.Target))
	}
	if _, err := supervisor.Cores(o.Plan.CoreMask); err != nil {
		errs = append(errs, fmt.Errorf("--spdk-core-mask %q: must be a hexadecimal number above zero, such as 0x3", o.Plan.CoreMask))
	}
	count("spdk-small-buffers", o.Plan.SmallBuffers)
	count("spdk-large-buffers", o.Plan.LargeBuffers)
	return errs
}
