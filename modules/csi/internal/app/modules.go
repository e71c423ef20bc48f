package app

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/go-logr/logr"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/command"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
)

// fabricModules are the kernel's NVMe-oF initiator, and what encrypts volumes, queues their I/O and mirrors them.
var fabricModules = slices.Concat([]string{"nvme-fabrics", "nvme-tcp", "nvme-rdma", "dm-crypt"}, devmapper.Modules, []string{devmapper.MirrorModule, "loop"})

// moduleTimeout bounds one modprobe, which may wait for hardware.
const moduleTimeout = 30 * time.Second

// loadModules asks for each module. One that cannot be had is no error: it may
// be built in, and a node without RDMA serves TCP. A stage that needs what is
// missing says so.
func loadModules(ctx context.Context, runner command.Runner, log logr.Logger) {
	for _, module := range fabricModules {
		loadModule(ctx, runner, module, log)
	}
}

func loadModule(ctx context.Context, runner command.Runner, module string, log logr.Logger) {
	ctx, cancel := context.WithTimeout(ctx, moduleTimeout)
	defer cancel()
	if _, err := runner.Run(ctx, "modprobe", "--", module); err != nil {
		log.Error(err, "kernel module is not loaded", "module", module)
	}
}

// moduleFeatures tell `kubectl distort preflight` which transports this node can use.
func moduleFeatures(ctx context.Context, host Host) []string {
	found := []string{v1alpha1.FeatureModules}
	for _, t := range []v1alpha1.Transport{v1alpha1.TransportTCP, v1alpha1.TransportRDMA, v1alpha1.TransportNFS} {
		if host.HasModule(ctx, t.InitiatorModule()) {
			found = append(found, t.InitiatorModule())
		}
	}
	if !host.HasModule(ctx, "nvmet") {
		found = append(found, v1alpha1.FeatureNoTarget)
	}
	if !host.HasModule(ctx, "nfsd") {
		found = append(found, v1alpha1.FeatureNoNFSServer)
	}
	return found
}

// hasModule reports whether a module is loaded, built in, or there for the kernel to load.
func hasModule(ctx context.Context, module string) bool {
	if _, err := os.Stat(filepath.Join("/sys/module", strings.ReplaceAll(module, "-", "_"))); err == nil {
		return true
	}
	ctx, cancel := context.WithTimeout(ctx, moduleTimeout)
	defer cancel()
	_, err := command.Exec{}.Run(ctx, "modprobe", "--dry-run", "--", module)
	return err == nil
}
