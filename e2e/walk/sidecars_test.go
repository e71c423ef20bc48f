package walk

import (
	"context"
	"fmt"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc"

	"github.com/distort-io/distort/e2e/internal/walk"
)

// This file stands in for external-snapshotter and external-attacher.

var capability = &csi.VolumeCapability{
	AccessType: &csi.VolumeCapability_Mount{Mount: &csi.VolumeCapability_MountVolume{FsType: "ext4"}},
	AccessMode: &csi.VolumeCapability_AccessMode{Mode: csi.VolumeCapability_AccessMode_SINGLE_NODE_WRITER},
}

// call repeats a request as the sidecars do, until it succeeds or has an error with the refusal in it.
func call[Request, Response any](c *cluster, rpc func(context.Context, *Request, ...grpc.CallOption) (*Response, error), r *Request, refusal string) (answer *Response) {
	c.t.Helper()
	j := c.startJob(func(ctx context.Context) (err error) {
		answer, err = rpc(ctx, r)
		return err
	})
	c.awaitJob(fmt.Sprintf("%T is answered", r), j, refusal)
	j.stop()
	return answer
}

func (c *cluster) Snapshot(s *walk.Snapshot, of *walk.Volume, refusal string) {
	s.Object = "snapshot-" + s.Name + "-of-" + of.Name
	taken := call(c, c.controller.CreateSnapshot, &csi.CreateSnapshotRequest{Name: s.Object, SourceVolumeId: of.Handle.String()}, refusal)
	if c.snapshots[s.Name] = taken.GetSnapshot().GetSnapshotId(); taken != nil && refusal != "" {
		c.t.Fatalf("took %v; want the refusal %q", taken, refusal)
	}
	c.noteSnapshots()
}

func (c *cluster) DeleteSnapshot(s *walk.Snapshot) {
	c.deleted.Store(s.Name, true)
	call(c, c.controller.DeleteSnapshot, &csi.DeleteSnapshotRequest{SnapshotId: c.snapshots[s.Name]}, "")
}

func (c *cluster) Start(v *walk.Volume) {
	call(c, c.controller.ControllerPublishVolume, &csi.ControllerPublishVolumeRequest{VolumeId: v.Handle.String(), NodeId: v.Node, VolumeCapability: capability}, "")
	c.stage(v)
}

func (c *cluster) Stop(v *walk.Volume) {
	c.unstage(v)
	call(c, c.controller.ControllerUnpublishVolume, &csi.ControllerUnpublishVolumeRequest{VolumeId: v.Handle.String(), NodeId: v.Node}, "")
}
