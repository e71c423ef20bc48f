package server

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/distort-io/distort/modules/api/nodekey"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/share"
)

var errBroken = errors.New("broken by the test")

func (w *world) wantListening(listening bool, starts int) {
	w.t.Helper()
	var listens bool
	var started int
	w.set(func() { listens, started = w.listening, w.starts })
	if listens != listening || started != starts {
		w.t.Errorf("listening: %t after %d starts, want %t after %d", listens, started, listening, starts)
	}
}

func (w *world) wantAdmitted(node string, want bool) {
	w.t.Helper()
	a := w.attachment(node)
	ready := meta.IsStatusConditionTrue(a.Status.Conditions, v1alpha1.ConditionAccessReady)
	if got := ready && a.Status.ObservedAttachmentID == a.Spec.AttachmentID; got != want {
		w.t.Errorf("%s is admitted: %t, want %t: %+v", node, got, want, a.Status)
	}
}

// wantReport takes an empty text for a server that serves.
func (w *world) wantReport(node, says string) {
	w.t.Helper()
	got := w.attachment(node).Status.Server
	if got == nil || got.Node != "server-node" || (got.Error == "") != (says == "") || !strings.Contains(got.Error, says) {
		w.t.Errorf("the server reports %+v, want the error %q", got, says)
	}
}

func (w *world) wantExports(want ...share.Export) {
	w.t.Helper()
	var got []share.Export
	w.set(func() { got = w.exports })
	if len(got) != len(want) || slices.ContainsFunc(want, func(e share.Export) bool { return !slices.Contains(got, e) }) {
		w.t.Errorf("exports %v, want %v", got, want)
	}
}

func TestTheServerListensOnlyWhenAllIsReady(t *testing.T) {
	for step, says := range map[string]string{"Open": "broken", "Write": "takes no writes", "List": "", "Export": "", "Start": "start nfsd"} {
		t.Run(step, func(t *testing.T) {
			simulate(t, func(w *world) {
				w.fail(step, errBroken)
				stop := w.serve()
				w.pass(time.Minute)
				w.wantListening(false, 0)
				w.wantAdmitted("a", false)
				if says != "" {
					w.wantReport("a", says)
				}

				w.fail(step, nil)
				w.pass(retryPause)
				w.wantListening(true, 1)
				w.wantExports(exportFor("a"), exportFor("b"))
				w.wantAdmitted("a", true)
				w.wantReport("b", "")

				stop()
				w.wantListening(false, 1)
			}, "a", "b")
		})
	}
}

func TestClientsComeAndGoWithoutARestart(t *testing.T) {
	simulate(t, func(w *world) {
		w.serve()
		w.attach("c")
		w.wantAdmitted("c", true)
		w.detach("a")
		w.wantExports(exportFor("b"), exportFor("c"))
		w.wantListening(true, 1)
		if a := w.attachment("a"); a != nil {
			w.t.Errorf("not released: %+v", a.Status)
		}
		w.set(func() {
			if !slices.Contains(w.sessions, share.ClientName("b")) {
				w.t.Error("another client has lost its session")
			}
		})
	}, "a", "b")
}

func TestAClientIsReleasedOnlyAfterEachStepOfItsFence(t *testing.T) {
	for _, step := range []string{"Export", "Expire", "Write", "SetStatus"} {
		t.Run(step, func(t *testing.T) {
			simulate(t, func(w *world) {
				w.serve()
				w.fail(step, errBroken)
				w.detach("a")
				w.pass(time.Minute)
				if a := w.attachment("a"); a == nil || a.Status.Revocation != nil {
					w.t.Fatalf("the fence counts as done: %+v", a)
				}
				w.fail(step, nil)
				w.pass(retryPause)
				if a := w.attachment("a"); a != nil {
					w.t.Errorf("not released: %+v", a.Status)
				}
			}, "a")
		})
	}
}

func TestTheGracePeriodDoesNotWaitForAClientThatWasDetachedMeanwhile(t *testing.T) {
	simulate(t, func(w *world) {
		w.detach("a")
		w.serve()
		w.set(func() {
			if want := []string{share.ClientName("b")}; !slices.Equal(w.reclaiming, want) {
				w.t.Errorf("nfsd keeps the records of %q, want %q", w.reclaiming, want)
			}
		})
		if a := w.attachment("a"); a != nil {
			w.t.Errorf("not released: %+v", a.Status)
		}
	}, "a", "b")
}

func TestAServerWhoseVolumeStallsIsSilentUntilItStartsAgain(t *testing.T) {
	for name, progress := range map[string][2]uint64{"nothing moves": {0, 0}, "only flushes end": {1, 0}, "writes only begin": {0, 8}} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(w *world) {
				w.serve()
				w.set(func() { w.stall, w.progress = make(chan struct{}), progress })
				w.pass(stallLimit - time.Second)
				w.wantListening(true, 1)
				w.pass(time.Second)
				w.wantListening(false, 1)
				w.wantReport("a", "completed no write")

				w.attach("c")
				w.detach("b")
				w.pass(time.Minute)
				w.wantAdmitted("c", false)
				if w.attachment("b") == nil {
					w.t.Error("a server that may have been replaced has released a client")
				}

				w.resume()
				w.pass(retryPause)
				w.wantListening(true, 2)
				w.wantReport("a", "")
				w.wantAdmitted("c", true)
			}, "a", "b")
		})
	}
}

func TestTheServerGoesOn(t *testing.T) {
	for name, c := range map[string]struct {
		event  func(*world)
		starts int
	}{
		"while nobody else writes":               {func(*world) {}, 1},
		"while its writes wait behind others":    {func(w *world) { w.stall, w.progress = make(chan struct{}), [2]uint64{1, 8} }, 1},
		"without the API server":                 {func(w *world) { w.failures["List"] = errBroken; w.changed() }, 1},
		"after nfsdcld has ended":                {func(w *world) { close(w.tracker) }, 2},
		"after that, and without the API server": {func(w *world) { w.failures["List"] = errBroken; close(w.tracker) }, 2},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(w *world) {
				w.serve()
				w.set(func() { c.event(w) })
				w.pass(5 * stallLimit)
				w.wantListening(true, c.starts)
				w.wantExports(exportFor("a"))
			}, "a")
		})
	}
}

func TestAFailedWriteEndsTheServiceAtOnce(t *testing.T) {
	simulate(t, func(w *world) {
		w.serve()
		w.fail("Write", errors.New(strings.Repeat("long ", v1alpha1.MaxStageFailure)))
		w.pass(writePause)
		w.wantListening(false, 1)
		w.wantReport("a", "takes no writes")
		if length := len(w.attachment("a").Status.Server.Error); length > v1alpha1.MaxStageFailure {
			w.t.Errorf("the API server would refuse an error of %d bytes", length)
		}
	}, "a")
}

func TestAClientThatAuthenticatesHasOnlyTheExportOfItsKey(t *testing.T) {
	for _, asked := range []v1alpha1.Authentication{v1alpha1.AuthenticationPreferred, v1alpha1.AuthenticationRequired} {
		simulate(t, func(w *world) {
			w.serve()
			w.attach("bad key", func(a *v1alpha1.NVMeVolumeAttachment) { a.Spec.HostPublicKey = "bad" })
			w.wantAdmitted("bad key", false)
			w.attach("a", func(a *v1alpha1.NVMeVolumeAttachment) { a.Spec.Authentication = asked })
			w.wantAdmitted("a", true) // the node gives its key when it stages the volume
			w.wantExports()

			serverKey := string(w.attachment("a").Status.TargetPublicKey)
			for _, host := range []*nodekey.Key{newKey(w.t), newKey(w.t)} {
				w.set(func() {
					w.attachments["a"].Status.HostPublicKey = v1alpha1.PublicKey(host.Public())
					w.changed()
				})
				secrets, err := host.AsHost(serverKey, "id-a")
				if status := w.attachment("a").Status; err != nil || string(status.ObservedHostPublicKey) != host.Public() {
					w.t.Fatalf("answer %+v: %v", status, err)
				}
				w.wantExports(share.ExportOf(sharedUID, "id-a", secrets))
			}
		})
	}
}

func TestAServerThatIsAskedToEndDuringAStallGoesSilent(t *testing.T) {
	simulate(t, func(w *world) {
		ctx, cancel := context.WithCancel(w.t.Context())
		s := &Server{Node: "server-node", Attachments: w, Open: func(context.Context) (Parts, error) { return Parts{NFS: w, Disk: w, Key: w.key}, nil }}
		var running sync.WaitGroup
		running.Go(func() { s.Run(ctx) })
		synctest.Wait()
		w.set(func() { w.stall = make(chan struct{}) })
		cancel()
		w.pass(stallLimit)
		w.wantListening(false, 1)
		w.resume()
		running.Wait()
	}, "a")
}
