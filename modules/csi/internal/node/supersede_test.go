package node_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc/codes"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/csi/internal/request/publishcontext"
)

// attachedAgain is the context of a later attachment with unique NQNs, which the target admits.
func attachedAgain(h *host, dedicated bool) publishcontext.Context {
	c, export := contextOf(uid), exported(uid)
	c.AttachmentID = "eeeeeeee-0000-4000-8000-00000000000e"
	c.HostNQN = identity.AttachmentHostNQN(nodeID, c.AttachmentID)
	if dedicated {
		c.Namespace.NQN = identity.AttachmentNQN(c.Namespace.NQN, c.HostNQN)
	}
	export.NQN, export.AllowedHosts = c.Namespace.NQN, append(export.AllowedHosts, c.HostNQN)
	h.must(h.kernel.Export(export))
	return c
}

func TestAFencedNodeDropsItsOldDiskBeforeItConnectsAgain(t *testing.T) {
	for name, again := range map[string]func(*host, map[string]string) error{
		"stage": func(h *host, c map[string]string) error {
			return h.stage(func(r *csi.NodeStageVolumeRequest) { r.PublishContext = c })
		},
		"publish alone, as kubelet does while the old pod hangs": func(h *host, c map[string]string) error {
			return h.publish(func(r *csi.NodePublishVolumeRequest) { r.PublishContext = c })
		},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHost(t)
			h.must(h.stage())
			c := attachedAgain(h, false)
			h.must(h.kernel.SetState(nqnOf(uid), "connecting"))
			h.revive()
			h.must(again(h, h.encode(c)))

			h.mu.Lock()
			ops := slices.Clone(h.ops)
			h.mu.Unlock()
			first := func(prefix string) int {
				return slices.IndexFunc(ops, func(op string) bool { return strings.HasPrefix(op, prefix) })
			}
			if first("delete") < 0 || first("delete") > first("connect") {
				t.Errorf("the old controller was not deleted before the connect: %q", ops)
			}
			_, paths, err := h.initiator().Observe(c.Namespace)
			if err != nil || len(paths) != 1 || paths[0].HostNQN != c.HostNQN {
				t.Fatalf("paths %+v, %v; want one of host %s", paths, err, c.HostNQN)
			}
			for _, m := range h.fs.Mounts() {
				if m.Number != h.device().Number || h.queue().Backing != h.namespace().Number || !strings.Contains(h.queue().Name, c.AttachmentID) {
					t.Errorf("%s shows the old disk", m)
				}
			}
			if formats := h.fs.Medium(nqnOf(uid)).Formats; formats != 1 {
				t.Errorf("formatted %d times", formats)
			}
		})
	}
}

func TestARequestThatMayBeOutOfDateTakesNothingAway(t *testing.T) {
	h := newHost(t)
	h.must(h.stage())
	c := h.encode(attachedAgain(h, false))
	h.recorder.Fault = func(string) error { return errors.New("its UID is another one") }
	wantCode(t, h.stage(func(r *csi.NodeStageVolumeRequest) { r.PublishContext = c }), codes.Unavailable)
	wantCode(t, h.publish(func(r *csi.NodePublishVolumeRequest) { r.PublishContext = c }), codes.Unavailable)
	h.wantStaged()
}

func TestASubsystemOfOneAttachmentIsFoundByTheVolume(t *testing.T) {
	h := newHost(t)
	c := attachedAgain(h, true)
	h.must(h.stage(func(r *csi.NodeStageVolumeRequest) {
		r.PublishContext, r.VolumeCapability = h.encode(c), blockCapability()
	}))
	stats, err := h.server().NodeGetVolumeStats(t.Context(), &csi.NodeGetVolumeStatsRequest{VolumeId: volumeID(uid), VolumePath: h.staging()})
	if err != nil || stats.GetUsage()[0].GetTotal() != 64<<20 {
		t.Errorf("stats %v, %v", stats, err)
	}
	h.must(h.unstage())
	if flushes, left := h.fs.Medium(c.Namespace.NQN).Flushes, h.kernel.Controllers(c.Namespace.NQN); flushes != 1 || left != 0 {
		t.Errorf("the device was flushed %d times, and %d controllers are left", flushes, left)
	}
}

func TestUnstageEndsAFilesystemThatAnotherContainerKeepsAlive(t *testing.T) {
	for name, c := range map[string]struct {
		openFile          bool
		copies, shutdowns int
	}{"a copy of the mount": {false, 0, 0}, "with a file open": {true, 1, 1}} {
		t.Run(name, func(t *testing.T) {
			h := newHost(t)
			h.must(h.stage())
			h.fs.CopyMount(h.staging(), c.openFile)
			h.must(h.unstage())
			h.wantNothing()
			if copies, shutdowns := h.fs.Copies(), h.fs.Medium(nqnOf(uid)).Shutdowns; copies != c.copies || shutdowns != c.shutdowns {
				t.Errorf("%d copies are left and %d shutdowns, want %d and %d", copies, shutdowns, c.copies, c.shutdowns)
			}
		})
	}
}

func TestMkfsOutlivesItsCallAndRunsOnce(t *testing.T) {
	h := newHost(t)
	call, end := context.WithCancel(t.Context())
	defer end()
	finish, recorded := make(chan struct{}), make(chan struct{}, 8)
	h.fs.Fault = func(op string) error {
		if strings.HasPrefix(op, "mkfs ") && !strings.HasSuffix(op, " done") {
			end()
			<-finish
		}
		return nil
	}
	h.records.fault = func(op string) error {
		if op == "record staged done" {
			recorded <- struct{}{}
		}
		return nil
	}
	s := h.server()
	_, err := s.NodeStageVolume(call, h.stageRequest())
	wantCode(t, err, codes.Canceled)
	// It ends between two calls, and its result must not be lost.
	close(finish)
	<-recorded
	_, err = s.NodeStageVolume(t.Context(), h.stageRequest())
	h.must(err)
	h.wantStaged()
	if formats := h.fs.Medium(nqnOf(uid)).Formats; formats != 1 {
		t.Errorf("mkfs ran %d times", formats)
	}
}
