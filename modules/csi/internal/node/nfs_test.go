package node_test

import (
	"errors"
	"net/netip"
	"testing"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"golang.org/x/sys/unix"
	"google.golang.org/grpc/codes"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem/filesystemtest"
	"github.com/distort-io/distort/modules/csi/internal/request/publishcontext"
)

// useDataset stages and publishes a dataset that many nodes write, for that attachment.
func (h *host) useDataset(attachmentID string) error {
	c := mountCapability("ext4", "nconnect=4")
	c.AccessMode.Mode = csi.VolumeCapability_AccessMode_MULTI_NODE_MULTI_WRITER
	published := h.encode(publishcontext.Context{
		NFSServer: netip.MustParseAddr("fd00::1"), HostNQN: identity.HostNQN(nodeID), Attachment: attachment, AttachmentID: attachmentID,
	})
	if err := h.stage(func(r *csi.NodeStageVolumeRequest) { r.VolumeCapability, r.PublishContext = c, published }); err != nil {
		return err
	}
	return h.publish(func(r *csi.NodePublishVolumeRequest) { r.VolumeCapability, r.PublishContext = c, published })
}

func TestDatasetIsMountedOnceWhereverTheDriverIsKilled(t *testing.T) {
	eachKill(t, nothing, func(h *host) error { return h.useDataset("first") }, func(t *testing.T, h *host) {
		h.must(h.useDataset("first"))
		if m := h.fs.Mounts(); len(m) != 2 || m[1].Source != "[fd00::1]:"+identity.ExportPath(uid) || len(h.fs.Ran()) > 0 {
			t.Errorf("mounts %v, programs %v", m, h.fs.Ran())
		}
		h.must(h.useDataset("second")) // the node was fenced, and mounts again
		wantCode(t, h.unstage(), codes.FailedPrecondition)
		_, err := h.server().NodeUnpublishVolume(t.Context(), &csi.NodeUnpublishVolumeRequest{VolumeId: volumeID(otherUID), TargetPath: h.target()})
		wantCode(t, err, codes.FailedPrecondition)
		h.must(errors.Join(h.unpublish(), h.unstage()))
		h.wantNothing()
	})
}

func TestDatasetIsHealthyUntilItsServerRefuses(t *testing.T) {
	h := newHost(t)
	h.must(h.useDataset("first"))
	for _, want := range []int{0, 1} {
		r, err := h.server().NodeGetVolumeHealth(t.Context(), &csi.NodeGetVolumeHealthRequest{VolumeId: volumeID(uid), VolumePublishPath: h.target()})
		if err != nil || len(r.GetVolumeHealth().GetHealthStatuses()) != want {
			t.Errorf("health %v, %v; want %d findings", r, err, want)
		}
		h.fs.Fault = func(string) error { return unix.ESTALE }
	}
}

func TestImportedDeviceIsNeverFormatted(t *testing.T) {
	for holds, want := range map[string]codes.Code{"": codes.FailedPrecondition, "xfs": codes.FailedPrecondition, "ext4": codes.OK} {
		h := newHost(t)
		h.fs.Change(nqnOf(uid), func(m *filesystemtest.Medium) { m.Type, m.UUID = holds, otherUID })
		wantCode(t, h.stage(func(r *csi.NodeStageVolumeRequest) { r.PublishContext["imported"] = "true" }), want)
		if m := h.fs.Medium(nqnOf(uid)); m.Formats > 0 {
			t.Errorf("%q was formatted", holds)
		}
	}
}
