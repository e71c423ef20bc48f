package app

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"k8s.io/apimachinery/pkg/util/version"

	"github.com/distort-io/distort/modules/nvmeof"
)

// leastKernel is the first Linux whose target takes any text as a serial number. Before it
// attr_serial was a number of 64 bits.
var leastKernel = version.MajorMinor(5, 14)

// checkKernel says when the kernel is too old to export volumes. Distributions backport, so
// an older release is asked to make a subsystem.
func checkKernel(ctx context.Context, o Options, target nvmeof.Target) error {
	text, err := os.ReadFile(filepath.Join(o.ProcfsRoot, "sys", "kernel", "osrelease"))
	release := strings.TrimSpace(string(text))
	if running, unknown := version.ParseGeneric(release); err == nil && unknown == nil && running.AtLeast(leastKernel) {
		return nil
	}
	probe := nvmeof.Subsystem{NQN: "nqn.2026-02.io.distort:probe", Serial: "0123456789abcdef0123", Model: "DISTORT"}
	_, refused := target.Ensure(ctx, probe)
	_, err = target.Remove(ctx, probe.NQN)
	if refused == nil {
		return err
	}
	return errors.Join(fmt.Errorf("a storage node needs Linux %s or later, and the target of Linux %s cannot export volumes: %w", leastKernel, release, refused), err)
}
