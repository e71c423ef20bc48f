package node_test

import (
	"io/fs"
	"os"
	"slices"
	"strconv"
	"testing"

	"github.com/container-storage-interface/spec/lib/go/csi"

	"github.com/distort-io/distort/modules/csi/internal/node/fsgroup"
)

func TestKubeletLeavesTheFSGroupToTheDriverOnlyWhenAsked(t *testing.T) {
	for policy, want := range map[fsgroup.Policy]bool{"": false, fsgroup.Kubelet: false, fsgroup.Always: true, fsgroup.OnRootMismatch: true} {
		h := newHost(t)
		h.fsGroup = policy
		r, err := h.server().NodeGetCapabilities(t.Context(), &csi.NodeGetCapabilitiesRequest{})
		h.must(err)
		got := slices.ContainsFunc(r.GetCapabilities(), func(c *csi.NodeServiceCapability) bool {
			return c.GetRpc().GetType() == csi.NodeServiceCapability_RPC_VOLUME_MOUNT_GROUP
		})
		if got != want {
			t.Errorf("policy %q: VOLUME_MOUNT_GROUP is %t", policy, got)
		}
	}
}

func TestPublishAppliesTheGroupUnlessReadOnly(t *testing.T) {
	for _, readOnly := range []bool{false, true} {
		h := newHost(t)
		h.fsGroup = fsgroup.Always
		h.must(h.stage())
		h.must(h.publish(func(r *csi.NodePublishVolumeRequest) {
			r.Readonly, r.VolumeCapability.GetMount().VolumeMountGroup = readOnly, strconv.Itoa(os.Getgid())
		}))
		info, err := os.Stat(h.target())
		h.must(err)
		if applied := info.Mode()&fs.ModeSetgid != 0; applied == readOnly {
			t.Errorf("read-only %t: the target has mode %s", readOnly, info.Mode())
		}
	}
}
