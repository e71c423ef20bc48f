package relay_test

import (
	"context"
	"errors"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/nodekey"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/host/nvmet"
	"github.com/distort-io/distort/modules/csi/internal/node/host/nvmet/nvmettest"
	"github.com/distort-io/distort/modules/csi/internal/node/relay"
	"github.com/distort-io/distort/modules/csi/internal/node/relay/relaytest"
)

const port = 4430

var (
	volume    = handle.Handle{Kind: handle.VolumeMirror, Name: "pvc-1", UID: "00000000-0000-4000-8000-000000000001"}
	namespace = relay.Namespace(volume.UID)
	errFault  = errors.New("injected fault")
)

// holder is a node whose second node has asked for the relay.
type holder struct {
	t         *testing.T
	server    *relay.Server
	volume    relay.Volume
	objects   *relaytest.Objects
	target    *nvmettest.Target
	secondKey *nodekey.Key
	// effects are the writes to the object, the probes of the gate, and the exports that were created and removed.
	effects []string
	// faults are called at the operation with their name.
	faults map[string]func() error
}

func run(t *testing.T, test func(*testing.T, *holder)) {
	synctest.Test(t, func(t *testing.T) {
		h := &holder{t: t, faults: map[string]func() error{}}
		h.secondKey = h.newKey()
		h.objects = relaytest.New("first", volume, v1alpha1.VolumeMirrorStatus{
			Holder:       &v1alpha1.MirrorHolder{NodeID: "first", ID: "1", Published: true},
			SecondNode:   &v1alpha1.MirrorHolder{NodeID: "second", ID: "2", Published: true},
			RelayRequest: &v1alpha1.RelayRequest{ID: "request", HostPublicKey: v1alpha1.PublicKey(h.secondKey.Public())},
		})
		h.objects.Fault = h.effect
		h.target = &nvmettest.Target{Address: netip.MustParseAddr("10.0.0.2"), Fault: h.effect}
		h.volume = relay.Volume{Handle: volume, Holder: "1", Gate: initiator.Device{Path: "/dev/dm-1"}, Storage: netip.MustParseAddr("10.0.0.1")}
		h.server = &relay.Server{
			NodeID: "first", Objects: h.objects, Target: h.target, Port: port, Key: h.newKey(), Keyring: &nodekey.MemoryKeyring{},
			Probe: func(context.Context, initiator.Device) error { return h.effect("probe") },
		}
		test(t, h)
	})
}

func (h *holder) must(err error) {
	h.t.Helper()
	if err != nil {
		h.t.Fatal(err)
	}
}

func (h *holder) newKey() *nodekey.Key {
	key, err := nodekey.Generate()
	h.must(err)
	return key
}

func (h *holder) effect(op string) error {
	if slices.Contains([]string{"update mirror", "probe", "create", "remove"}, op) {
		h.effects = append(h.effects, op)
	}
	if fault := h.faults[op]; fault != nil {
		return fault()
	}
	return nil
}

func fail() error { return errFault }

func (h *holder) serve() error {
	h.effects = nil
	return h.server.Serve(h.t.Context(), h.volume)
}

func (h *holder) answer() *v1alpha1.Relay { return h.objects.Mirror().Status.Relay }

func (h *holder) wantEffects(want ...string) {
	h.t.Helper()
	if !slices.Equal(h.effects, want) {
		h.t.Errorf("the effects are %q, want %q", h.effects, want)
	}
}

// wantServed checks that the export is the recorded one, and admits only the host of this request.
func (h *holder) wantServed(request string) {
	h.t.Helper()
	answer := h.answer()
	if answer == nil || answer.ID != request || answer.Error != "" {
		h.t.Fatalf("the answer to %s is %+v", request, answer)
	}
	want := nvmet.Export{Namespace: namespace, Device: h.volume.Gate.Path, HostNQN: identity.AttachmentHostNQN("second", request), Portal: relay.PortalOf(answer)}
	if got, _, _ := h.target.Lookup(namespace.NQN); got != want || got.Portal.Address != h.target.Address {
		h.t.Errorf("the export is %+v, want %+v on %s", got, want, h.target.Address)
	}
}

func (h *holder) wantNoExport() {
	h.t.Helper()
	if got, exists, _ := h.target.Lookup(namespace.NQN); exists {
		h.t.Errorf("the kernel exports %+v", got)
	}
}

func (h *holder) wantFenced() {
	h.t.Helper()
	h.wantNoExport()
	if answer := h.answer(); answer != nil {
		h.t.Errorf("the record %+v stays", answer)
	}
}

func releaseSecondNode(o *v1alpha1.VolumeMirror) { o.Status.SecondNode.Releasing = true }

// The manager takes a second node for fenced while no relay is recorded.
func TestTheRelayIsRecordedBeforeItIsExported(t *testing.T) {
	run(t, func(t *testing.T, h *holder) {
		h.faults["update mirror"] = fail
		if err := h.serve(); !errors.Is(err, errFault) {
			t.Errorf("without the API server: %v", err)
		}
		h.wantFenced()

		clear(h.faults)
		h.must(h.serve())
		h.wantEffects("update mirror", "create")
		h.wantServed("request")
		secrets, err := h.secondKey.AsHost(string(h.answer().TargetPublicKey), "request")
		h.must(err)
		if demanded := h.target.SecurityOf(namespace.NQN).Secrets; demanded.IsZero() || demanded.Host() != secrets.Host() {
			t.Error("the export does not demand the secret that the second node derives")
		}

		resized := false
		h.faults["resize"] = func() error { resized = true; return nil }
		h.must(h.serve())
		h.wantEffects()
		if !resized {
			t.Error("the second node would not learn of an expansion")
		}
	})
}

func TestASecondNodeThatIsReleasedJustBeforeTheRecordGetsNoExport(t *testing.T) {
	run(t, func(t *testing.T, h *holder) {
		h.faults["update mirror"] = func() error { h.objects.Change(releaseSecondNode); return nil }
		h.must(h.serve())
		h.wantFenced()
	})
}

func TestAVolumeWithoutASecondNodeCausesNoRequest(t *testing.T) {
	run(t, func(t *testing.T, h *holder) {
		h.objects.Change(func(o *v1alpha1.VolumeMirror) { o.Status.SecondNode, o.Status.RelayRequest = nil, nil })
		h.faults["get mirror"], h.faults["prepare"] = fail, fail
		h.must(h.serve())
		h.wantEffects()
	})
}

func TestTheRecordIsRemovedOnlyAfterTheExport(t *testing.T) {
	for name, change := range map[string]func(*v1alpha1.VolumeMirror){
		"the second node is released":  releaseSecondNode,
		"it has withdrawn its request": func(o *v1alpha1.VolumeMirror) { o.Status.RelayRequest = nil },
		"it believes in lost writes":   func(o *v1alpha1.VolumeMirror) { o.Status.LostCaches++ },
	} {
		t.Run(name, func(t *testing.T) {
			run(t, func(t *testing.T, h *holder) {
				h.must(h.serve())
				h.objects.Change(change)
				h.faults["remove"] = fail
				if err := h.serve(); !errors.Is(err, errFault) {
					t.Errorf("a removal that fails: %v", err)
				}
				h.wantServed("request")

				clear(h.faults)
				h.must(h.serve())
				h.wantEffects("probe", "remove", "update mirror")
				h.must(h.serve())
				h.wantFenced()
			})
		})
	}
}

func TestAHolderThatIsReleasedEndsItsExportAndRecordsNothing(t *testing.T) {
	run(t, func(t *testing.T, h *holder) {
		h.must(h.serve())
		h.objects.Change(func(o *v1alpha1.VolumeMirror) { o.Status.Holder.Releasing = true })
		h.must(h.serve())
		h.wantEffects("probe", "remove")
	})
}

func TestTheRelayIsDrainedOnlyAfterTheGateHasAnswered(t *testing.T) {
	run(t, func(t *testing.T, h *holder) {
		h.must(h.serve())
		h.objects.Change(releaseSecondNode)

		h.volume.Away = errFault
		if err := h.serve(); !errors.Is(err, errFault) {
			t.Errorf("while the replicas are away: %v", err)
		}
		h.wantEffects()

		h.volume.Away, h.faults["probe"] = nil, fail
		if err := h.serve(); !errors.Is(err, errFault) {
			t.Errorf("while the gate does not answer: %v", err)
		}
		h.wantEffects("probe")
		h.wantServed("request")

		h.volume.Away, h.volume.Gate = errFault, initiator.Device{} // a gate that has ended fails all I/O
		h.must(h.serve())
		h.wantEffects("remove", "update mirror")
	})
}

func TestADrainThatHangsKeepsTheRecordButNotTheCaller(t *testing.T) {
	run(t, func(t *testing.T, h *holder) {
		h.must(h.serve())
		h.objects.Change(releaseSecondNode)
		drained := make(chan error)
		h.target.Fault = func(string) error { return <-drained }
		for range 2 {
			if err := h.serve(); !errors.Is(err, context.DeadlineExceeded) {
				t.Errorf("during the drain: %v", err)
			}
			h.wantServed("request")
		}
		close(drained)
		h.must(h.serve())
		h.wantFenced()
	})
}

func TestTheExportFollowsANewRequestAndANewGate(t *testing.T) {
	run(t, func(t *testing.T, h *holder) {
		h.must(h.serve())
		h.objects.Change(func(o *v1alpha1.VolumeMirror) { o.Status.RelayRequest.ID = "next" })
		h.must(h.serve())
		h.wantEffects("probe", "remove", "update mirror", "create")
		h.wantServed("next")

		h.volume.Gate.Path = "/dev/dm-2"
		h.must(h.serve())
		h.wantEffects("remove", "create")
		h.wantServed("next")
	})
}

// Each write of the object wakes the monitor, which calls Serve again.
func TestAnErrorIsRecordedOnceAndTriedAgain(t *testing.T) {
	for _, op := range []string{"prepare", "create", "listen"} {
		t.Run(op, func(t *testing.T) {
			run(t, func(t *testing.T, h *holder) {
				h.faults[op] = func() error { return errors.New(strings.Repeat("x", 2*v1alpha1.MaxStageFailure)) }
				if err := h.serve(); err == nil || len(h.answer().Error) != v1alpha1.MaxStageFailure {
					t.Errorf("the error is %v, and the answer %+v", err, h.answer())
				}
				if err := h.serve(); err == nil || slices.Contains(h.effects, "update mirror") {
					t.Errorf("the second attempt has the error %v and the effects %q", err, h.effects)
				}
				clear(h.faults)
				h.must(h.serve())
				h.wantServed("request")
			})
		})
	}
}

func TestWithoutKeysThereIsAnExportOnlyIfAuthenticationIsOptional(t *testing.T) {
	lacks := map[string]func(*holder){
		"the holder's target": func(h *holder) { h.target.NoAuthentication = true },
		"the holder's key":    func(h *holder) { h.server.Key = nil },
		"the second node's key": func(h *holder) {
			h.objects.Change(func(o *v1alpha1.VolumeMirror) { o.Status.RelayRequest.HostPublicKey = "" })
		},
	}
	demands := map[string]func(*v1alpha1.VolumeMirror){
		"required": func(o *v1alpha1.VolumeMirror) { o.Status.SecondNode.Authentication = v1alpha1.AuthenticationRequired },
		"TLS":      func(o *v1alpha1.VolumeMirror) { o.Spec.Partition.Security.TLS = true },
	}
	for what, lack := range lacks {
		t.Run(what+", optional", func(t *testing.T) {
			run(t, func(t *testing.T, h *holder) {
				lack(h)
				h.must(h.serve())
				h.wantServed("request")
				if key := h.answer().TargetPublicKey; key != "" {
					t.Errorf("the answer has the key %s", key)
				}
			})
		})
		for why, demand := range demands {
			t.Run(what+", "+why, func(t *testing.T) {
				run(t, func(t *testing.T, h *holder) {
					lack(h)
					h.objects.Change(demand)
					if err := h.serve(); err == nil || !strings.Contains(h.answer().Error, "authentication is required") {
						t.Errorf("the error is %v, and the answer %+v", err, h.answer())
					}
					h.wantNoExport()
				})
			})
		}
	}
}

func TestTLSHasItsOwnPortAndAKeyThatEndsWithTheExport(t *testing.T) {
	run(t, func(t *testing.T, h *holder) {
		h.objects.Change(func(o *v1alpha1.VolumeMirror) { o.Spec.Partition.Security.TLS = true })
		h.must(h.serve())
		h.wantServed("request")
		keys, _ := h.server.Keyring.Identities()
		if h.answer().Portal.Port != port+1 || !h.target.SecurityOf(namespace.NQN).TLS || len(keys) != 1 {
			t.Errorf("the answer is %+v, and the keyring has %q", h.answer(), keys)
		}
		h.must(h.server.Stop(t.Context(), h.volume))
		if keys, _ := h.server.Keyring.Identities(); len(keys) != 0 {
			t.Errorf("the keyring keeps %q", keys)
		}
	})
}

func TestOnlyThePresentHolderSaysThatItHasLeft(t *testing.T) {
	run(t, func(t *testing.T, h *holder) {
		h.must(h.serve())
		h.must(h.server.Leave(t.Context(), volume, "an earlier ID"))
		h.wantServed("request")

		h.must(h.server.Stop(t.Context(), h.volume))
		h.must(h.server.Leave(t.Context(), volume, h.volume.Holder))
		h.wantFenced()
		if !h.objects.Mirror().Status.Unstaged {
			t.Error("the manager is not told")
		}
	})
}
