package node_test

import (
	"path/filepath"
	"testing"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc/codes"

	"github.com/distort-io/distort/modules/csi/internal/node/host/loop"
)

func (h *host) stageRaw() error {
	return h.stage(func(r *csi.NodeStageVolumeRequest) { r.VolumeCapability = blockCapability() })
}

func (h *host) publishRaw(target string, readOnly bool) error {
	return h.publish(func(r *csi.NodePublishVolumeRequest) {
		r.VolumeCapability, r.TargetPath, r.Readonly = blockCapability(), target, readOnly
	})
}

// wantLoop checks that the target shows the volume's only loop device.
func (h *host) wantLoop(target string) loop.Device {
	h.t.Helper()
	all, err := h.loops.List(uid)
	h.must(err)
	if len(all) != 1 || all[0].Backing != h.device().Number {
		h.t.Fatalf("loop devices %+v, want one over the volume", all)
	}
	if got, err := h.fs.Number(target); err != nil || got != all[0].Number {
		h.t.Errorf("%s is device %s, %v; want %s", target, got, err, all[0].Number)
	}
	return all[0]
}

func TestARawVolumeIsPublishedReadOnlyBesideAWriter(t *testing.T) {
	h := newHost(t)
	writer, reader := filepath.Join(h.dir, "writer"), filepath.Join(h.dir, "reader")
	unpublish := func(target string) {
		_, err := h.server().NodeUnpublishVolume(t.Context(), &csi.NodeUnpublishVolumeRequest{VolumeId: volumeID(uid), TargetPath: target})
		h.must(err)
	}
	h.must(h.stageRaw())
	h.must(h.publishRaw(writer, false))
	for _, target := range []string{h.target(), h.target(), reader} {
		h.must(h.publishRaw(target, true))
		h.wantLoop(target)
	}
	if got, err := h.fs.Number(writer); err != nil || got != h.device().Number || h.fs.Refuses(got) {
		t.Errorf("the writer has device %s, %v; want the volume's, writable", got, err)
	}
	wantCode(t, h.publishRaw(reader, false), codes.AlreadyExists)
	wantCode(t, h.publishRaw(writer, true), codes.AlreadyExists)

	h.growTarget()
	before := h.loops.Refreshes(h.wantLoop(reader))
	if size, err := h.expand(); err != nil || size != newSize || h.loops.Refreshes(h.wantLoop(reader)) != before+1 {
		t.Errorf("expanded to %d bytes, %v; want %d, and the loop device refreshed", size, err, newSize)
	}
	health, err := h.server().NodeGetVolumeHealth(t.Context(), &csi.NodeGetVolumeHealthRequest{VolumeId: volumeID(uid), VolumePublishPath: reader})
	if err != nil || len(health.GetVolumeHealth().GetHealthStatuses()) > 0 {
		t.Errorf("health %v, %v", health, err)
	}

	unpublish(writer)
	unpublish(h.target())
	h.wantLoop(reader)
	wantCode(t, h.unstage(), codes.FailedPrecondition)
	unpublish(reader)
	h.must(h.unstage())
	h.wantNothing()
}

func TestAReaderSeesAnExpansionWithoutNodeExpandVolume(t *testing.T) {
	h := newHost(t)
	h.must(h.stageRaw())
	h.must(h.publishRaw(h.target(), true))
	stacks := h.stacks()
	refreshes := func() int {
		before := h.loops.Refreshes(h.wantLoop(h.target()))
		_, err := stacks.Repair(t.Context(), theVolume)
		h.must(err)
		return h.loops.Refreshes(h.wantLoop(h.target())) - before
	}
	refreshes()
	if n := refreshes(); n != 0 {
		t.Errorf("%d refreshes without a new size", n)
	}
	h.growTarget()
	if n := refreshes(); n != 1 {
		t.Errorf("%d refreshes after an expansion, want 1", n)
	}
}

func TestManyReadersOfARawVolumeCannotWrite(t *testing.T) {
	h := newHost(t)
	readers := blockCapability()
	readers.AccessMode.Mode = csi.VolumeCapability_AccessMode_MULTI_NODE_READER_ONLY
	h.must(h.stage(func(r *csi.NodeStageVolumeRequest) { r.VolumeCapability = readers }))
	h.must(h.publish(func(r *csi.NodePublishVolumeRequest) { r.VolumeCapability = readers }))
	h.wantLoop(h.target())
}

func TestReadOnlyRawPublishKilledAnywhere(t *testing.T) {
	publish := func(h *host) error { return h.publishRaw(h.target(), true) }
	t.Run("is finished by the next", func(t *testing.T) {
		eachKill(t, (*host).stageRaw, publish, func(_ *testing.T, h *host) {
			h.must(publish(h))
			h.wantLoop(h.target())
		})
	})
	t.Run("leaves nothing after an unstage", func(t *testing.T) {
		eachKill(t, (*host).stageRaw, publish, func(_ *testing.T, h *host) {
			if len(h.fs.Mounts()) > 0 {
				h.must(h.unpublish())
			}
			h.must(h.unstage())
			h.wantNothing()
		})
	})
}
