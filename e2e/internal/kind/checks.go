package kind

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/distort-io/distort/e2e/internal/command"
	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/guest/guestexec"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const (
	namespace = "kind-check"
)

// checks are what is shown of an installation. Each reports what it saw.
type checks struct {
	config *rest.Config
	flow   *flow.Flow
	say    func(format string, args ...any)
}

func newChecks(c cluster, product string, say func(format string, args ...any)) (checks, error) {
	config, err := clientcmd.BuildConfigFromFlags("", c.kubeconfig())
	if err != nil {
		return checks{}, fmt.Errorf("read the cluster's kubeconfig: %w", err)
	}
	config.QPS = -1 // a wait asks more often than the default allows
	f, err := flow.New(config, explainer{cluster: c, program: filepath.Join(product, prepare.Explainer)}, namespace)
	return checks{config: config, flow: f, say: say}, err
}

// all checks the installation, then claims the drive for a volume and releases it.
func (c checks) all(ctx context.Context, drive string, dataPath bool) error {
	for _, check := range []func(context.Context) error{c.podsAreReady, c.driverIsRegistered} {
		if err := check(ctx); err != nil {
			return err
		}
	}
	device, err := c.findDevice(ctx, drive)
	if err != nil {
		return err
	}
	if err := c.policiesAreEnforced(ctx, device); err != nil {
		return err
	}
	serials := []string{device.Spec.SerialNumber}
	if err := c.flow.ClaimDrives(ctx, serials); err != nil {
		return err
	}
	c.say("ok: the drive's claim is Bound")
	if err := c.volume(ctx, dataPath); err != nil {
		return err
	}
	if err := c.flow.ReleaseDrives(ctx, serials); err != nil {
		return err
	}
	c.say("ok: the drive is released")
	return nil
}

// findDevice waits until the inventory has the loop device.
func (c checks) findDevice(ctx context.Context, drive string) (*v1alpha1.NVMeDevice, error) {
	var found *v1alpha1.NVMeDevice
	err := c.flow.Eventually(ctx, drive+" is in the inventory", func(ctx context.Context) (string, error) {
		devices := &v1alpha1.NVMeDeviceList{}
		if err := c.flow.Client().List(ctx, devices); err != nil {
			return "", err
		}
		for _, device := range devices.Items {
			if device.Spec.BlockDevicePath == drive {
				found = &device
				c.say("ok: %s is NVMeDevice %s", drive, device.Name)
				return "", nil
			}
		}
		return fmt.Sprintf("none of %d NVMeDevices has that path", len(devices.Items)), nil
	})
	return found, err
}

// explainer is the flow.Lab of a cluster without guests.
type explainer struct {
	cluster cluster
	program string
}

func (explainer) Busy() bool { return false }

func (explainer) Nodes() []layout.Node { return nil }

func (explainer) Guest(name string) (*guestexec.Client, error) {
	return nil, fmt.Errorf("node %s of kind is a container, not a guest of the lab", name)
}

func (e explainer) Explain(ctx context.Context, out io.Writer, flags ...string) error {
	const brokenVolume = 1
	err := e.cluster.run.Pipe(ctx, nil, out, e.program, append([]string{"explain", "--all", "--kubeconfig", e.cluster.kubeconfig()}, flags...)...)
	if failed, ok := errors.AsType[*command.Error](err); ok && failed.ExitCode == brokenVolume {
		return nil
	}
	return err
}
