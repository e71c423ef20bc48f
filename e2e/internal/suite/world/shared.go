package world

import (
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// SharedVolumes is the chart's value that allows them.
const SharedVolumes = "sharedVolumes.enabled=true"

// ServersOnConsumers is the chart's value that keeps the NFS servers off the storage nodes.
var ServersOnConsumers = "sharedVolumes.nodeSelector." + strings.ReplaceAll(layout.RoleLabel, ".", `\.`) + "=" + string(layout.Consumer)

// Share creates a volume that pods on several nodes may mount.
func (w *World) Share(claim flow.Claim, parameters map[string]string) *Volume {
	w.T.Helper()
	claim.AccessMode = corev1.ReadWriteMany
	return w.Bound(w.Request(claim, parameters))
}

// Another returns the same volume for a further pod of this name.
func (v *Volume) Another(pod string) *Volume {
	return &Volume{Claim: v.Claim, Name: pod, Block: v.Block, Bound: v.Bound}
}

// ServerKey names the pod of a shared volume's server.
func (v *Volume) ServerKey() client.ObjectKey {
	h, _ := handle.Parse(v.Handle) // the driver has written it
	return client.ObjectKey{Namespace: v1alpha1.DefaultNamespace, Name: identity.NFSServerName(h.Name, h.UID) + "-0"}
}

// Server waits until the server of a shared volume is ready, and returns its pod. That is none of the former ones.
func (w *World) Server(v *Volume, former ...*corev1.Pod) *corev1.Pod {
	w.T.Helper()
	pod := &corev1.Pod{}
	w.Must(w.Eventually(w.T.Context(), "the server of "+v.Claim+" is ready", func(ctx context.Context) (string, error) {
		pod = &corev1.Pod{}
		if err := w.Client().Get(ctx, v.ServerKey(), pod); err != nil {
			return "it has no pod", client.IgnoreNotFound(err)
		}
		for _, other := range former {
			if other.UID == pod.UID {
				return "it has its former pod", nil
			}
		}
		if !flow.PodReady(pod) {
			return fmt.Sprintf("its pod is %s on %q", pod.Status.Phase, pod.Spec.NodeName), nil
		}
		return "", nil
	}))
	return pod
}
