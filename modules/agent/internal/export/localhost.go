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
// A replica on a zvol has none. A request that has bypassed the target cannot be taken back, and a suspended pool holds
// its requests without a limit, so the volume could not fail over.
func localHostOf(s v1alpha1.Slice, isReplica bool, attachments []v1alpha1.NVMeVolumeAttachment) string {
	if s.GetTargetBackend() != v1alpha1.BackendKernel || isReplica && backend.Of(s).Name == backend.ZFS {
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

// grant is for a volume whose target exports this node.
func (t *Target) grant(v Volume, exported string) local.Grant {
	host := v.servedLocalHost()
	if host == "" || !t.local.Enabled() {
		return local.Grant{}
	}
	return local.Grant{HostNQN: host, Device: exported}
}

// offerLocalDevice only logs an error, because the host can use its connection.
func (t *Target) offerLocalDevice(ctx context.Context, v Volume, exported string) {
	g := t.grant(v, exported)
	if g == (local.Grant{}) {
		return
	}
	if err := t.local.Offer(ctx, v.UID, g); err != nil {
		log.FromContext(ctx).Error(err, "a pod on this node reaches its volume through the network stack", "device", v.DevicePath)
	}
}
