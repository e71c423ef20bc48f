package node_test

import (
	"errors"
	"net/netip"
	"strings"
	"testing"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc/codes"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/staging"
)

func TestASecondNodeUsesTheRelayAndWithdrawsItsRequest(t *testing.T) {
	withPair(t, func(t *testing.T, p *pair) {
		p.must(p.use())
		first := p.status().RelayRequest.ID
		p.must(p.stageRaw())
		p.wantRepaired()
		p.wantUses(relayNamespace.NQN)
		if request := p.status().RelayRequest; request.ID != first || !request.Connected {
			t.Errorf("the request is %+v, want %s and connected", request, first)
		}
		version := p.objects.Mirror().ResourceVersion
		p.wantRepaired()
		if p.objects.Mirror().ResourceVersion != version {
			t.Error("a repair without work writes the object, which causes the next repair")
		}

		p.must(errors.Join(p.unpublish(), p.unstage()))
		p.wantNothing()
		if s, n := p.status(), p.kernel.Controllers(relayNamespace.NQN); s.RelayRequest != nil || s.Unstaged || !s.Open || n != 0 {
			t.Errorf("after the unstage the status is %+v, with %d controllers", s, n)
		}
		p.must(p.stageRaw())
		if p.status().RelayRequest.ID == first {
			t.Error("the next stage has the same request")
		}
	})
}

func TestAStageWaitsForTheHolderAndSaysWhy(t *testing.T) {
	withPair(t, func(t *testing.T, p *pair) {
		wantWait := func(why string) {
			t.Helper()
			err := p.stageRaw()
			wantCode(t, err, codes.Unavailable)
			if paths, _ := p.stacks().Paths(); err == nil || !strings.Contains(err.Error(), why) || len(paths) != 0 {
				t.Errorf("the error is %v, with the connections %v; want %q without any", err, paths, why)
			}
		}
		p.silent = true
		wantWait("node worker-2 holds it, and has not begun to relay it")
		p.answer()
		p.change(func(s *v1alpha1.VolumeMirrorStatus) { s.Relay.Error = "no module" })
		wantWait("cannot relay it: no module")
		p.change(func(s *v1alpha1.VolumeMirrorStatus) {
			s.Relay.Error, s.SecondNode.Authentication = "", v1alpha1.AuthenticationRequired
		})
		wantWait("authentication is required")
		p.change(func(s *v1alpha1.VolumeMirrorStatus) { s.SecondNode.Authentication = "" })
		p.must(p.stageRaw())
		p.wantUses(relayNamespace.NQN)
	})
}

func TestANodeThatBecomesTheHolderBeforeItsStageOpensTheMirror(t *testing.T) {
	withPair(t, func(t *testing.T, p *pair) {
		p.silent = true
		wantCode(t, p.stageRaw(), codes.Unavailable)
		p.changePlaces()
		p.admit()
		p.must(p.use())
		p.wantRepaired()
		p.wantUses(nqnOf(otherUID))
	})
}

func TestANodeThatBecomesTheSecondOneBeforeItsStageUsesTheRelay(t *testing.T) {
	withPair(t, func(t *testing.T, p *pair) {
		p.changePlaces()
		wantCode(t, p.stageRaw(), codes.Unavailable) // it is not admitted to the replica
		p.changePlaces()
		p.must(p.use())
		p.wantRepaired()
		p.wantUses(relayNamespace.NQN)
	})
}

func TestTheIOOfASecondNodeWaitsWhileThereIsNoRelay(t *testing.T) {
	withPair(t, func(t *testing.T, p *pair) {
		p.must(p.stage(func(r *csi.NodeStageVolumeRequest) {
			r.VolumeCapability, r.VolumeContext = blockCapability(), map[string]string{"ctrl-loss-tmo": "30"}
		}))
		p.wantRepaired()
		device := p.device()

		p.silent = true
		p.must(p.kernel.Unexport(relayNamespace.NQN))
		p.wantRepaired()
		if p.status().RelayRequest.Connected {
			t.Error("the manager is not told that the relay is lost")
		}
		p.endRelay()
		p.wantRepaired()
		p.wantParked()
		wantCode(t, p.unstage(), codes.Unavailable)

		p.relayPortal.Address = netip.MustParseAddr("10.0.1.2")
		p.answer()
		p.wantRepaired()
		p.wantUses(relayNamespace.NQN)
		if p.device().Number != device.Number || !p.status().RelayRequest.Connected {
			t.Errorf("the device is %+v, and the request %+v", p.device(), p.status().RelayRequest)
		}
	})
}

func TestTheIOOfASecondNodeFailsIfItMayNeverLand(t *testing.T) {
	for name, end := range map[string]func(*pair){
		"it is being released":                func(p *pair) { p.change(func(s *v1alpha1.VolumeMirrorStatus) { s.SecondNode.Releasing = true }) },
		"it was attached again":               func(p *pair) { p.change(func(s *v1alpha1.VolumeMirrorStatus) { s.SecondNode.ID = "next" }) },
		"the holder has counted a lost cache": func(p *pair) { p.change(func(s *v1alpha1.VolumeMirrorStatus) { s.LostCaches++ }) },
		"its takeover finds a lost cache": func(p *pair) {
			p.writeCache = "next"
			p.changePlaces()
			p.admit()
		},
	} {
		t.Run(name, func(t *testing.T) {
			withPair(t, func(t *testing.T, p *pair) {
				p.must(p.use())
				end(p)
				p.wantEnded(p.repair())
				p.wantEnded(p.repair())
				p.must(errors.Join(p.unpublish(), p.unstage()))
				p.wantNothing()
			})
		})
	}
}

func TestASecondNodeStagesAgainAfterItsReboot(t *testing.T) {
	withPair(t, func(t *testing.T, p *pair) {
		p.must(p.stageRaw())
		p.wantRepaired()
		p.must(errors.Join(p.mapper.Remove(p.front().Name), p.kernel.SetPath(relayNamespace.NQN, p.relayPortal, "")))
		p.change(func(s *v1alpha1.VolumeMirrorStatus) { s.LostCaches++ }) // no pod believes in those writes any more
		p.wantRepaired()
		if n := p.kernel.Controllers(relayNamespace.NQN); n != 0 {
			t.Errorf("%d controllers before kubelet has called", n)
		}
		p.must(p.use())
		p.wantRepaired()
		p.wantUses(relayNamespace.NQN)
		if request := p.status().RelayRequest; request.LostCaches != 1 {
			t.Errorf("the holder would not answer %+v", request)
		}
	})
}

func TestASecondNodeTakesTheVolumeOverUnderItsPods(t *testing.T) {
	var p *pair
	eachKill(t, func(h *host) error {
		p = newPair(h)
		h.must(p.use())
		p.changePlaces()
		p.admit()
		return nil
	}, repairUnlessKilled, func(t *testing.T, _ *host) {
		p.wantRepaired()
		p.wantRepaired()
		p.wantUses(nqnOf(otherUID))
		if front := p.front(); front.Target != devmapper.Gate || p.device().Number != front.Number {
			t.Errorf("the queue is %+v, and the device %+v", front, p.device())
		}
		p.must(errors.Join(p.use(), p.unpublish(), p.unstage()))
		p.wantNothing()
	})
}

func repairUnlessKilled(h *host) error {
	_, err := h.stacks().Repair(h.t.Context(), theVolume)
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.killed {
		return errKilled
	}
	return err
}

func TestANewHolderServesTheOtherNodeUntilItsUnstage(t *testing.T) {
	withPair(t, func(t *testing.T, p *pair) {
		p.must(p.use())
		p.changePlaces()
		p.wantRepaired()
		p.wantParked()
		p.admit()
		p.wantRepaired()
		if r, _, err := p.records.Load(volumeID(uid)); err != nil || r.Relay != (staging.Relay{}) {
			t.Errorf("after the takeover the record is %+v, %v", r, err)
		}

		p.change(func(s *v1alpha1.VolumeMirrorStatus) { s.RelayRequest = &v1alpha1.RelayRequest{ID: "back"} })
		p.wantRepaired()
		if e, _, _ := p.nvmet.Lookup(relayNamespace.NQN); e.Device != p.front().Path || p.status().Relay == nil {
			t.Fatalf("the export is %+v, and its record %+v", e, p.status().Relay)
		}

		p.must(p.unpublish())
		p.nvmet.Fault = func(string) error { return errors.New("the drain fails") }
		wantCode(t, p.unstage(), codes.Unavailable)
		if !p.status().Open {
			t.Error("the mirror was closed while the other node could write")
		}
		p.nvmet.Fault = nil
		p.must(p.unstage())
		p.wantNothing()
		_, exported, _ := p.nvmet.Lookup(relayNamespace.NQN)
		if s := p.status(); exported || s.Relay != nil || !s.Unstaged || s.Open {
			t.Errorf("after the unstage it is exported: %t, and the status is %+v", exported, s)
		}
	})
}

// useBeforeTheMirror leaves a direct stack of a node that has since become the second one.
func (p *pair) useBeforeTheMirror() {
	holder, second := p.status().Holder, p.status().SecondNode
	p.change(func(s *v1alpha1.VolumeMirrorStatus) { s.Holder, s.SecondNode = nil, nil })
	p.must(p.use())
	p.change(func(s *v1alpha1.VolumeMirrorStatus) { s.Holder, s.SecondNode = holder, second })
}

func TestADirectStackKeepsItsConnectionUntilTheRelayListens(t *testing.T) {
	withPair(t, func(t *testing.T, p *pair) {
		p.useBeforeTheMirror()
		p.silent = true
		p.wantRepaired()
		request := *p.status().RelayRequest
		p.wantRepaired()
		p.wantUses(nqnOf(uid))
		if now := *p.status().RelayRequest; now != request {
			t.Errorf("the request has changed from %+v to %+v", request, now)
		}
		// The holder may be the origin's storage node, whose kernel has one entry, with one set of keys, for each host NQN.
		if host := identity.AttachmentHostNQN(nodeID, request.ID); host == identity.AttachmentHostNQN(nodeID, stageID) {
			t.Errorf("the relay and the direct attachment share the host %s", host)
		}
	})
}

func TestADirectStackMovesToTheRelayUnderItsPods(t *testing.T) {
	var p *pair
	eachKill(t, func(h *host) error {
		p = newPair(h)
		p.useBeforeTheMirror()
		p.wantRepaired() // it asks for the relay
		return nil
	}, repairUnlessKilled, func(t *testing.T, _ *host) {
		p.wantRepaired()
		p.wantUses(relayNamespace.NQN)
		if front := p.front(); p.device().Number != front.Number || !p.status().RelayRequest.Connected {
			t.Errorf("the queue is %+v, the device %+v, and the request %+v", front, p.device(), p.status().RelayRequest)
		}
		p.must(errors.Join(p.use(), p.unpublish(), p.unstage()))
		p.wantNothing()
	})
}

func TestASecondNodeUnstagesWithoutItsRecord(t *testing.T) {
	withPair(t, func(t *testing.T, p *pair) {
		p.must(errors.Join(p.use(), p.unpublish(), p.stacks().Records.Delete(theVolume.ID), p.unstage()))
		p.wantNothing()
		if request, n := p.status().RelayRequest, p.kernel.Controllers(relayNamespace.NQN); request != nil || n != 0 {
			t.Errorf("the request is %+v, with %d controllers", request, n)
		}
	})
}
