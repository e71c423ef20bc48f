package server

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/share/throttle"
)

func (w *world) change(node string, change func(*v1alpha1.NVMeVolumeAttachment)) {
	w.set(func() {
		change(w.attachments[node])
		w.changed()
	})
}

func limitedTo(limits v1alpha1.IOLimits) func(*v1alpha1.NVMeVolumeAttachment) {
	return func(a *v1alpha1.NVMeVolumeAttachment) { a.SetIOLimits(limits) }
}

func askedToFlush(request string) func(*v1alpha1.NVMeVolumeAttachment) {
	return func(a *v1alpha1.NVMeVolumeAttachment) {
		metav1.SetMetaDataAnnotation(&a.ObjectMeta, v1alpha1.FlushRequestAnnotation, request)
	}
}

// wantWritePause measures the time between two writes, after a first one has used what the limit had saved up.
func (w *world) wantWritePause(when string, want time.Duration) {
	w.t.Helper()
	var limiter *throttle.Limiter
	w.set(func() { limiter = w.limiter })
	if limiter == nil {
		w.t.Fatalf("%s: the clients reach nfsd directly", when)
	}
	limiter.Wait(w.t.Context(), 1, time.Now().Add(time.Hour))
	began := time.Now()
	limiter.Wait(w.t.Context(), 1, time.Now().Add(time.Hour))
	if got := time.Since(began); got != want {
		w.t.Errorf("%s: a write waits for %v, want %v", when, got, want)
	}
}

func TestOnlyTheFirstAndTheLastWriteLimitRestartTheServer(t *testing.T) {
	simulate(t, func(w *world) {
		w.serve()
		w.change("a", limitedTo(v1alpha1.IOLimits{ReadIOPS: 2}))
		w.wantListening(true, 1)
		since := w.attachment("a").Status.Server.Since

		w.pass(time.Minute)
		w.change("a", limitedTo(v1alpha1.IOLimits{WriteIOPS: 2}))
		w.wantListening(true, 2)
		w.wantReport("a", "")
		if now := w.attachment("a").Status.Server.Since; !since.Before(&now) {
			t.Error("the clients are not told of the restart")
		}
		w.wantWritePause("with a limit", time.Second/2)
		w.change("a", limitedTo(v1alpha1.IOLimits{WriteIOPS: 4}))
		w.wantWritePause("after a change", time.Second/4)
		w.wantListening(true, 2)

		w.change("a", limitedTo(v1alpha1.IOLimits{}))
		w.wantListening(true, 3)
		w.set(func() {
			if w.limiter != nil {
				t.Error("the data still passes through the relay")
			}
		})
	}, "a")
}

func TestAFlushLiftsTheWriteLimits(t *testing.T) {
	simulate(t, func(w *world) {
		w.attach("a", limitedTo(v1alpha1.IOLimits{WriteIOPS: 2}))
		w.serve()
		w.wantListening(true, 1)
		w.change("a", askedToFlush("1"))
		w.wantWritePause("during a flush", 0)
		w.change("a", func(a *v1alpha1.NVMeVolumeAttachment) { a.Status.Flush = &v1alpha1.Flush{Request: 1} })
		w.wantWritePause("after its answer", time.Second/2)

		w.change("a", askedToFlush("2"))
		w.pass(maxFlushLift)
		w.attach("b")
		w.wantWritePause("without an answer", time.Second/2)
	})
}

func TestAClientThatShutsDownLiftsTheWriteLimits(t *testing.T) {
	shuttingDown := func(lifted bool) func(*v1alpha1.NVMeVolumeAttachment) {
		return func(a *v1alpha1.NVMeVolumeAttachment) { a.Status.IOLimitsLifted = lifted }
	}
	simulate(t, func(w *world) {
		w.attach("a", limitedTo(v1alpha1.IOLimits{WriteIOPS: 2}))
		w.serve()
		w.wantListening(true, 1)
		w.change("a", shuttingDown(true))
		w.pass(2 * maxFlushLift)
		w.wantWritePause("during a shutdown", 0)
		w.change("a", shuttingDown(false))
		w.wantWritePause("after the reboot", time.Second/2)

		w.change("a", shuttingDown(true))
		w.pass(maxShutdownLift)
		w.attach("b")
		w.wantWritePause("when the node stays off", time.Second/2)
	})
}
