package app

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/go-logr/logr"

	"github.com/distort-io/distort/modules/agent/internal/host/command"
)

const installModules = "install the kernel's modules on the node. On Ubuntu, install linux-modules-extra-$(uname -r), " +
	"and for later kernels the meta package linux-image-extra-virtual, or linux-modules-extra-aws, -azure or -gcp"

// prepareTarget loads the modules if the options ask for that, and says what to do if the
// kernel's target is not at the path nvmet.
func prepareTarget(ctx context.Context, o Options, run command.Runner, logger logr.Logger, nvmet string) error {
	var failures map[string]error
	if o.LoadModules {
		failures = loadModules(ctx, run, logger, o.modules())
	}
	_, err := os.Stat(nvmet)
	switch {
	case err == nil:
		return nil
	case !errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("look for the kernel's target: %w", err)
	case !o.LoadModules:
		return fmt.Errorf("%s does not exist: load the kernel module nvmet (and nvmet-tcp, nvmet-rdma) on the node, or start with --load-modules; configfs must be mounted at %s",
			nvmet, filepath.Dir(nvmet))
	case failures["nvmet"] != nil:
		return fmt.Errorf("load the kernel module nvmet: %w; if it is missing, %s", failures["nvmet"], installModules)
	default:
		return fmt.Errorf("%s does not exist although the kernel module nvmet is loaded: mount configfs at %s on the node", nvmet, filepath.Dir(nvmet))
	}
}

// loadModules returns the error of each module that could not be loaded. The agent may run without it:
// a node without RDMA serves TCP, and what is built into the kernel needs no module.
func loadModules(ctx context.Context, run command.Runner, logger logr.Logger, modules []string) map[string]error {
	failures := map[string]error{}
	for _, module := range modules {
		if _, err := run.Run(ctx, command.New("modprobe", "--", module)); err != nil {
			logger.Info("kernel module was not loaded", "module", module, "reason", err.Error())
			failures[module] = err
		}
	}
	return failures
}
