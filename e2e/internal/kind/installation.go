package kind

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/install"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// components are the chart's workloads.
var components = []string{"manager", "agent", "csi-controller", "csi-node"}

// podsAreReady asks for a ready pod of each component. The installation's wait is also content
// with a DaemonSet that has none.
func (c checks) podsAreReady(ctx context.Context) error {
	for _, component := range components {
		err := c.flow.Eventually(ctx, "a pod of "+component+" is ready", func(ctx context.Context) (string, error) {
			pods := &corev1.PodList{}
			err := c.flow.Client().List(ctx, pods, client.InNamespace(install.Namespace), client.MatchingLabels{"app.kubernetes.io/component": component})
			if err != nil || slices.ContainsFunc(pods.Items, func(p corev1.Pod) bool { return flow.PodReady(&p) }) {
				return "", err
			}
			return fmt.Sprintf("none of %d pods is", len(pods.Items)), nil
		})
		if err != nil {
			return err
		}
	}
	c.say("ok: pods are ready: %s", strings.Join(components, ", "))
	return nil
}

func (c checks) driverIsRegistered(ctx context.Context) error {
	if err := c.flow.Client().Get(ctx, client.ObjectKey{Name: v1alpha1.DriverName}, &storagev1.CSIDriver{}); err != nil {
		return fmt.Errorf("get the CSIDriver: %w", err)
	}
	return c.flow.Eventually(ctx, "kubelet registers the driver", func(ctx context.Context) (string, error) {
		node := &storagev1.CSINode{}
		if err := c.flow.Client().Get(ctx, client.ObjectKey{Name: nodeName}, node); err != nil {
			return "", err
		}
		if !slices.ContainsFunc(node.Spec.Drivers, func(d storagev1.CSINodeDriver) bool { return d.Name == v1alpha1.DriverName }) {
			return "CSINode " + nodeName + " does not list it", nil
		}
		c.say("ok: CSIDriver %s exists and CSINode %s lists it", v1alpha1.DriverName, nodeName)
		return "", nil
	})
}

// policiesAreEnforced tries, as a dry run, what RBAC allows and the chart's admission
// policies forbid: the agent's account writes a drive's status without a node's token.
func (c checks) policiesAreEnforced(ctx context.Context, device *v1alpha1.NVMeDevice) error {
	config := rest.CopyConfig(c.config)
	config.Impersonate.UserName = "system:serviceaccount:" + install.Namespace + ":distort-agent"
	agent, err := client.New(config, client.Options{Scheme: c.flow.Client().Scheme()})
	if err != nil {
		return fmt.Errorf("create a client with the agent's account: %w", err)
	}
	return c.flow.Eventually(ctx, "an admission policy refuses an agent without a node", func(ctx context.Context) (string, error) {
		switch err := agent.Status().Patch(ctx, device.DeepCopy(), client.MergeFrom(device), client.DryRunAll); {
		case err == nil:
			return "the request was admitted", nil
		case !strings.Contains(err.Error(), "ValidatingAdmissionPolicy"):
			return "", err
		}
		c.say("ok: an admission policy refuses an agent whose token names no node")
		return "", nil
	})
}
