package app

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/go-logr/logr"

	"github.com/distort-io/distort/modules/agent/internal/controller/report"
	"github.com/distort-io/distort/modules/agent/internal/controller/wipe"
	"github.com/distort-io/distort/modules/agent/internal/endpoint"
	"github.com/distort-io/distort/modules/agent/internal/export"
	"github.com/distort-io/distort/modules/agent/internal/export/counters"
	"github.com/distort-io/distort/modules/agent/internal/export/local"
	"github.com/distort-io/distort/modules/agent/internal/export/nfs"
	"github.com/distort-io/distort/modules/agent/internal/export/placeholder"
	"github.com/distort-io/distort/modules/agent/internal/export/writecache"
	"github.com/distort-io/distort/modules/agent/internal/history"
	"github.com/distort-io/distort/modules/agent/internal/host/blockdev"
	"github.com/distort-io/distort/modules/agent/internal/host/command"
	"github.com/distort-io/distort/modules/agent/internal/host/devmapper"
	"github.com/distort-io/distort/modules/agent/internal/host/udev"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/inventory/health"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt/ondisk"
	"github.com/distort-io/distort/modules/agent/internal/storage/lvm"
	"github.com/distort-io/distort/modules/agent/internal/storage/naming"
	"github.com/distort-io/distort/modules/agent/internal/storage/zfs"
	"github.com/distort-io/distort/modules/api/nodekey"
	"github.com/distort-io/distort/modules/nvmeof/kernel"
	"github.com/distort-io/distort/modules/nvmeof/spdk/drives"
)

// Hardware is what a node's drives and addresses are read from.
type Hardware interface {
	inventory.Drives
	endpoint.Addresses
}

// Host is everything of the node that the agent reads and changes. Tests bring
// one of their own.
type Host struct {
	// Namer, Wiper and Zeroing may be nil. New gives the Namer its clients.
	Namer   *naming.Namer
	Wiper   *wipe.Wiper
	Zeroing func(inventory.Drive) string
	// History may be nil.
	History  *history.History
	Hardware Hardware
	Media    report.Prober
	Manager  gpt.Partitioner
	ZFS      *zfs.Manager
	Target   export.KernelTarget
	// Key authenticates hosts, and Keyring takes their keys for TLS.
	Key     export.NodeKey
	Keyring nodekey.Keyring
	// Health is nil where drives have no health log.
	Health *health.Monitor
	// Caches is nil where every write is durable.
	Caches *writecache.Caches
	// Counters is nil where writes cannot be counted.
	Counters *counters.Counters
	// LocalDevices is nil on a node without the device mapper.
	LocalDevices *local.Devices
	// Placeholders stand in for missing devices.
	Placeholders export.Placeholders
	// LVM, SPDK and NFS are nil on a node without them.
	LVM  *lvm.Host
	SPDK *SPDK
	NFS  *nfs.Server
}

// OpenHost returns this machine.
func OpenHost(ctx context.Context, o Options, logger logr.Logger) (Host, error) {
	run := command.NewExec()
	nvmet := filepath.Join(o.ConfigfsRoot, "nvmet")
	if err := prepareTarget(ctx, o, run, logger, nvmet); err != nil {
		return Host{}, err
	}
	namer := &naming.Namer{Node: o.NodeName, Read: naming.ReadLayout}
	reader, err := inventory.New(inventory.Config{
		Roots: inventory.Roots{Sys: o.SysfsRoot, Proc: o.ProcfsRoot, Dev: o.DevRoot},
		Deny:  o.DeviceDeny, TCPInterface: o.TCPInterface, TCPAddresses: o.TCPAddresses,
		RDMAInterfaces: o.RDMAInterfaces, RDMANetworks: o.RDMANetworks, TCPNetworks: o.TCPNetworks,
		BlockDevices: o.BlockDevices, SharedSerials: o.SharedSerials, NodeName: o.NodeName, Namer: namer,
	})
	if err != nil {
		return Host{}, err
	}
	prober := media.NewProber(run, reader, blockdev.Host{})
	manager, err := gpt.New(gpt.Config{Runner: run, Prober: prober, Kernel: reader, Blocks: blockdev.Host{}, Tables: ondisk.Host{}, Linger: time.Minute})
	if err != nil {
		return Host{}, err
	}
	pools, err := zfs.New(zfs.Config{Runner: run, Devices: zfs.HostDevices{Dev: o.DevRoot}, Blocks: blockdev.Host{}})
	if err != nil {
		return Host{}, err
	}
	target := kernel.New(kernel.OS(nvmet), kernel.WithDebugFS(kernel.OS(filepath.Join(o.SysfsRoot, "kernel", "debug", "nvmet"))))
	withSPDK, err := openSPDK(o, reader, logger)
	if err != nil {
		return Host{}, err
	}
	host := Host{Hardware: reader, Namer: namer, Media: prober, Manager: manager, ZFS: pools, Target: target, SPDK: withSPDK}
	host.Wiper = &wipe.Wiper{Drives: reader, Prober: prober, Runner: run, Blocks: blockdev.Host{}, Target: target, Layout: naming.ReadLayout}
	host.Zeroing = func(d inventory.Drive) string { return blockdev.Zeroing(o.SysfsRoot, d) }
	if host.Key, err = openKey(o.StateDir); err != nil {
		return Host{}, err
	} else if host.Key.Key == nil {
		logger.Info("hosts are not authenticated", "reason", host.Key.Missing)
	}
	if host.History, err = history.Open(o.StateDir); err != nil {
		return Host{}, fmt.Errorf("read the history of the volumes: %w", err)
	}
	host.Health = &health.Monitor{Read: func(ctx context.Context, d inventory.Drive) ([]byte, error) {
		if controller, attached := strings.CutSuffix(d.Bdev, "n1"); attached {
			return drives.New(host.SPDK.Client).HealthLog(ctx, controller)
		}
		return health.ReadDevice(d.Path)
	}}
	if host.Caches, err = openCaches(o, run); err != nil {
		return Host{}, err
	}
	mapper := &devmapper.Host{Sys: o.SysfsRoot, Dev: o.DevRoot}
	host.Counters = &counters.Counters{Mapper: mapper, Off: o.NoWriteCounters}
	host.Keyring = nodekey.KernelKeyring{}
	host.Placeholders = &placeholder.Loops{Sys: o.SysfsRoot, Dev: o.DevRoot}
	host.LocalDevices = local.New(mapper, host.Placeholders, o.NoLocalPath)
	if _, err := exec.LookPath("lvm"); err != nil {
		logger.Info("volume managers lvm and lvm-thin are not available", "reason", err.Error())
	} else if host.LVM, err = lvm.New(lvm.Config{
		Runner: run, Mapper: mapper, Prober: prober, Tables: manager, Blocks: blockdev.Host{},
		LockDir: filepath.Join(os.TempDir(), "distort-lvm"),
	}); err != nil {
		return Host{}, err
	}
	if err := checkKernel(ctx, o, target); err != nil && (o.NFS || withSPDK != nil) {
		logger.Error(err, "volumes of the kernel target cannot be exported")
	} else if err != nil {
		return Host{}, err
	}
	if o.UdevRulesDir != "" {
		if err := udev.Install(o.UdevRulesDir); err != nil {
			return Host{}, fmt.Errorf("--udev-rules-dir %s: %w", o.UdevRulesDir, err)
		}
	}
	if o.NFS {
		node, err := nfs.OpenHost(run, o.ProcfsRoot)
		if err != nil {
			return Host{}, err
		}
		host.NFS = nfs.New(node)
	}
	return host, nil
}

func openCaches(o Options, run command.Runner) (*writecache.Caches, error) {
	boot, err := os.ReadFile("/proc/sys/kernel/random/boot_id") // the same in every container
	if err != nil {
		return nil, err
	}
	epoch, err := writecache.OpenEpoch(o.StateDir, strings.TrimSpace(string(boot)))
	return &writecache.Caches{Host: writecache.Linux{Sys: o.SysfsRoot, Dev: o.DevRoot, Zvols: writecache.NewZvols(run)}, Epoch: epoch, Keep: o.KeepWriteCaches}, err
}
