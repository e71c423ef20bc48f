package app

import (
	"context"

	"github.com/go-logr/logr"

	"github.com/distort-io/distort/modules/csi/internal/node/host/mdarray"
)

// guarding says whether a node's volumes need a guard against buffers that are not aligned, and can get one.
type guarding struct {
	needed bool
	// arrays is nil if they cannot.
	arrays mdarray.Arrays
}

// prepareGuards loads the module of the guards only on a kernel that needs them.
func prepareGuards(ctx context.Context, o Options, host Host, log logr.Logger) guarding {
	if host.NeedsGuard == nil {
		return guarding{}
	}
	needed, err := host.NeedsGuard()
	if err != nil {
		log.Error(err, "it is not known whether the kernel checks the alignment of direct I/O, so volumes get a guard")
	} else if !needed {
		return guarding{}
	}
	if o.LoadModules {
		loadModule(ctx, host.Commands, mdarray.Module, log)
	}
	if !host.HasModule(ctx, mdarray.Module) {
		log.Error(nil, "direct I/O from a buffer that is not aligned can crash this node, since the kernel lacks a module", "module", mdarray.Module)
		return guarding{needed: true}
	}
	log.Info("the kernel does not check the alignment of direct I/O, so volumes get a guard that does")
	return guarding{needed: true, arrays: host.Arrays}
}
