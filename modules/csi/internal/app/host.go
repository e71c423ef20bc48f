package app

import (
	"context"
	"path/filepath"

	"github.com/go-logr/logr"

	"github.com/distort-io/distort/modules/api/nodekey"
	"github.com/distort-io/distort/modules/csi/internal/node"
	"github.com/distort-io/distort/modules/csi/internal/node/command"
	"github.com/distort-io/distort/modules/csi/internal/node/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/node/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/loop"
	"github.com/distort-io/distort/modules/csi/internal/node/luks"
	"github.com/distort-io/distort/modules/csi/internal/node/staging"
)

// Host is the machine that the Node service works on.
type Host struct {
	Initiator   node.Initiator
	Filesystems node.Filesystems
	Loops       node.Loops
	Records     node.Records
	Crypt       luks.Host
	Keyring     nodekey.Keyring
	// CanAuthenticate reports whether the kernel's initiator has DH-HMAC-CHAP.
	CanAuthenticate func() bool
	// Commands loads kernel modules.
	Commands command.Runner
	// HasModule reports whether the kernel has or can load a module.
	HasModule func(ctx context.Context, module string) bool
}

// LinuxHost is this machine.
func LinuxHost(o Options, log logr.Logger) Host {
	return Host{
		Initiator: initiator.New(initiator.Options{
			MaxConnects: o.MaxConnects,
			Warn:        func(err error) { log.Error(err, "a connection is degraded") },
		}),
		Filesystems: filesystem.New(filesystem.Options{}),
		Loops:       loop.Linux{Sys: "/sys", Dev: "/dev"},
		Records:     staging.New(filepath.Join(o.pluginDir(), "staged")),
		Crypt:       luks.Linux{Sys: "/sys", Dev: "/dev"},
		Keyring:     nodekey.KernelKeyring{},

		CanAuthenticate: initiator.CanAuthenticate,
		Commands:        command.Exec{},
		HasModule:       hasModule,
	}
}
