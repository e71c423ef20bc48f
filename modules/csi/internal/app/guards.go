package app

import (
	"context"

	"github.com/go-logr/logr"

	"github.com/distort-io/distort/modules/csi/internal/node/host/mdarray"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/guard"
)

// prepareGuards finds out whether volumes need a guard against direct I/O that is not aligned, and can get one.
// It loads the module of the guards only on a kernel that needs them.
func prepareGuards(ctx context.Context, o Options, host Host, log logr.Logger) guard.Support {
	if host.NeedsGuard == nil {
		return guard.Unnecessary
	}
	needed, err := host.NeedsGuard()
	if err != nil {
		log.Error(err, "it is not known whether the kernel checks the alignment of direct I/O")
	} else if !needed {
		return guard.Unnecessary
	}
	if o.LoadModules {
		loadModule(ctx, host.Commands, mdarray.Module, log)
	}
	if err := host.Arrays.Check(); err != nil || !host.HasModule(ctx, mdarray.Module) {
		log.Error(err, "direct I/O from a buffer that is not aligned can crash this node, since the kernel lacks a module", "module", mdarray.Module)
		return guard.Unavailable
	}
	log.Info("the kernel does not check the alignment of direct I/O, so volumes get a guard that does")
	return guard.Available
}
