package export

import (
	"context"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/agent/internal/export/local"
	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// WithLocalDevices has the target offer a local device to a host on this node.
func (t *Target) WithLocalDevices(d *local.Devices) *Target {
	t.local = d
	return t
}

// localHostOf returns the NQN of the host that may bypass the target, or "".
//
// A replica has one only on a partition. A logical volume stays suspended if lvm is killed while it changes that volume.
// Its requests could not be taken back, so the failover would have to wait for the next agent.
func localHostOf(s v1alpha1.Slice, isReplica bool, attachments []v1alpha1.NVMeVolumeAttachment) string {
	if s.GetTargetBackend() != v1alpha1.BackendKernel {
		return ""
	}
	if isReplica && backend.Of(s).Name != backend.GPT {
		return ""
	}
	for i := range attachments {
		a := &attachments[i]
		if a.Spec.NodeID != a.Spec.TargetNode || !Admitted(s, a) {
			continue
		}
		// The node's own NQN is admitted again for later attachments, so it cannot tell whose a device is.
		if host := HostOf(s, a).NQN; host != a.Spec.HostNQN {
			return host
		}
	}
	return ""
}

// servedLocalHost is the LocalHost while the target serves it I/O.
func (v Volume) servedLocalHost() string {
	if v.Standby || !slices.Contains(v.Hosts, v.LocalHost) {
		return ""
	}
	return v.LocalHost
}

// offerLocalDevice only logs an error, because the host can use its connection.
func (t *Target) offerLocalDevice(ctx context.Context, v Volume, exported string) {
	g := t.local.Grant(v.servedLocalHost(), exported)
	if g == (local.Grant{}) {
		return
	}
	if err := t.local.Offer(ctx, v.UID, g); err != nil {
		log.FromContext(ctx).Error(err, "a pod on this node reaches its volume through the network stack", "device", v.DevicePath)
	}
}
