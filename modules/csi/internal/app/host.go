package app

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"

	"github.com/go-logr/logr"

	"github.com/distort-io/distort/modules/api/nodekey"
	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/cgroup"
	"github.com/distort-io/distort/modules/csi/internal/node/host/command"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/host/loop"
	"github.com/distort-io/distort/modules/csi/internal/node/host/luks"
	"github.com/distort-io/distort/modules/csi/internal/node/host/mdarray"
	"github.com/distort-io/distort/modules/csi/internal/node/host/nfsmount"
	"github.com/distort-io/distort/modules/csi/internal/node/host/nfsstat"
	"github.com/distort-io/distort/modules/csi/internal/node/host/nvmet"
	"github.com/distort-io/distort/modules/csi/internal/node/host/systemd"
	"github.com/distort-io/distort/modules/csi/internal/node/host/tuning"
	"github.com/distort-io/distort/modules/csi/internal/node/host/udev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/uevent"
	"github.com/distort-io/distort/modules/csi/internal/node/host/utab"
	"github.com/distort-io/distort/modules/csi/internal/node/limits"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/disk"
	"github.com/distort-io/distort/modules/csi/internal/node/nodeshutdown"
	"github.com/distort-io/distort/modules/csi/internal/node/quiesce"
	"github.com/distort-io/distort/modules/csi/internal/node/stack"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/files"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/guard"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/link"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/raw"
	"github.com/distort-io/distort/modules/csi/internal/node/staging"
	"github.com/distort-io/distort/modules/csi/internal/node/trim"
)

// Host is the machine that the Node service works on.
type Host struct {
	Initiator   link.Initiator
	Filesystems stack.Filesystems
	Loops       raw.Loops
	Records     stack.Records
	Crypt       luks.Host
	Mapper      devmapper.Mapper
	// NeedsGuard is guard.Needed, and Arrays are what a guard is made of. Both may be nil.
	NeedsGuard func() (bool, error)
	Arrays     mdarray.Arrays
	// Disks may be nil. The node then uses no replicated volumes.
	Disks disk.Host
	// Target may be nil. A replicated volume then serves one node.
	Target nvmet.Target
	// Quiesce may be nil. The node then flushes nothing for snapshots.
	Quiesce quiesce.Kernel
	// Trim and Limits may be nil. The node then does not answer what attachments ask of them.
	Trim   trim.Kernel
	Limits limits.Kernel
	// StableWrites and Tuner may be nil.
	StableWrites func(blockdev.Number) error
	Tuner        tuning.Tuner
	// NetworkMounts is nil without --run-dir.
	NetworkMounts stack.NetworkMounts
	// Units is nil without --run-dir.
	Units nodeshutdown.Units
	// NFSStatistics and NFSMounts may be nil.
	NFSMounts     files.NFSMounts
	NFSStatistics stack.NFSStatistics
	// Prepare readies the host for volumes, after its modules were loaded. It reports whether the Mapper can be used.
	Prepare func(ctx context.Context) (mapper bool)
	Keyring nodekey.Keyring
	// WatchConnections calls changed when one returns or is removed, until ctx ends. It may be nil.
	WatchConnections func(ctx context.Context, changed func()) error
	// CanAuthenticate reports whether the kernel's initiator has DH-HMAC-CHAP.
	CanAuthenticate func() bool
	// Commands loads kernel modules.
	Commands command.Runner
	// HasModule reports whether the kernel has or can load a module.
	HasModule func(ctx context.Context, module string) bool
}

// LinuxHost is this machine.
func LinuxHost(o Options, log logr.Logger) Host {
	var added func() bool
	if o.Mode.node() {
		if events, err := uevent.Listen(initiator.AddedEvent); err == nil {
			added = events.Happened
		} else {
			log.Error(err, "each lookup of a connection lists all of them")
		}
	}
	mapper := &devmapper.Linux{Sys: "/sys", Dev: "/dev", Warn: func(err error) { log.Error(err, "a device is degraded") }}
	host := Host{
		Initiator: initiator.New(initiator.Options{
			Added:       added,
			MaxConnects: o.MaxConnects,
			Warn:        func(err error) { log.Error(err, "a connection is degraded") },
		}),
		Filesystems: filesystem.New(filesystem.Options{Checker: &command.Budget{Limit: debug.SetMemoryLimit(-1)}}), // the chart sets GOMEMLIMIT
		Loops:       loop.Linux{Sys: "/sys", Dev: "/dev"},
		Records:     staging.New(filepath.Join(o.pluginDir(), "staged")),
		Crypt:       luks.Linux{Sys: "/sys", Dev: "/dev", Mapper: mapper},
		Keyring:     nodekey.KernelKeyring{},
		Mapper:      mapper,
		NeedsGuard:  func() (bool, error) { return guard.Needed(mapper) },
		Arrays:      mdarray.Linux{Sys: "/sys", Dev: "/dev"},
		Quiesce:     quiesce.Linux{Mapper: mapper},
		Trim:        trim.Linux{},
		Limits:      cgroup.Sys("/sys"),
		Disks:       disk.Linux{Sys: "/sys", Dev: "/dev"},
		Prepare:     func(ctx context.Context) bool { return prepareLinux(ctx, o, mapper, log) },

		StableWrites:     mapper.StableWrites,
		Tuner:            tuning.Sysfs("/sys"),
		NFSStatistics:    nfsstat.Read,
		NFSMounts:        nfsmount.Sysfs("/sys"),
		WatchConnections: watchConnections,
		CanAuthenticate:  initiator.CanAuthenticate,
		Commands:         command.Exec{},
		HasModule:        hasModule,
	}
	target := &nvmet.Linux{Sys: "/sys", Scratch: filepath.Join(os.TempDir(), "distort-configfs")}
	if o.LoadModules {
		target.Load = func(ctx context.Context) { loadModule(ctx, host.Commands, nvmet.Module, log) }
	}
	host.Target = target
	if o.RunDir != "" {
		host.NetworkMounts = utab.Dir(filepath.Join(o.RunDir, "mount"))
		host.Units = systemdDir(o)
	}
	return host
}

// systemdDir finds the host's /run/systemd. The chart of 0.2.0 mounts it only as a part of the shutdown marker's folder.
func systemdDir(o Options) systemd.Dir {
	dir := filepath.Join(o.RunDir, "systemd")
	if _, err := os.Stat(dir); err != nil && filepath.IsAbs(o.ShutdownMarker) {
		dir = filepath.Join(filepath.Dir(o.ShutdownMarker), "systemd")
	}
	return systemd.Dir(dir)
}

// prepareLinux logs what it cannot do. Volumes work without it, with less protection.
func prepareLinux(ctx context.Context, o Options, mapper *devmapper.Linux, log logr.Logger) (usable bool) {
	if o.RunDir != "" {
		if err := udev.Install(filepath.Join(o.RunDir, "udev", "rules.d")); err != nil {
			log.Error(err, "this node may activate md or LVM devices that it finds in volumes")
		}
	}
	err := mapper.Check()
	for _, module := range devmapper.Modules {
		if err == nil && !hasModule(ctx, module) {
			err = fmt.Errorf("the kernel has no module %s", module)
		}
	}
	if err != nil && o.QueueIO {
		log.Error(err, "volumes are staged without a queue, so their pods must be restarted when the kernel gives a connection up")
	}
	return err == nil
}

func watchConnections(ctx context.Context, changed func()) error {
	events, err := uevent.Listen(initiator.ChangedEvent, initiator.RemovedEvent)
	if err == nil {
		events.Watch(ctx, changed)
	}
	return err
}
