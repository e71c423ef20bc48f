package quiesce_test

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror"
	"github.com/distort-io/distort/modules/csi/internal/node/quiesce"
)

// node is the kernel, the stacks and the API server of a node with one volume.
type node struct {
	frozen, unstaged, cutOff, failingOver atomic.Bool
	flushes                               atomic.Int32
	flush                                 atomic.Pointer[v1alpha1.Flush]
	freeze                                atomic.Pointer[v1alpha1.Freeze]
}

func (n *node) Flush(quiesce.Target) error { n.flushes.Add(1); return nil }

func (n *node) Freeze(quiesce.Target) (io.Closer, error) {
	if n.frozen.Swap(true) {
		return nil, errors.New("frozen already")
	}
	return io.NopCloser(nil), nil
}

func (n *node) Thaw(quiesce.Target) (bool, error) { return n.frozen.Swap(false), nil }

func (n *node) Locate(context.Context, handle.Handle) (quiesce.Target, error) {
	if n.failingOver.Load() {
		return quiesce.Target{}, mirror.ErrAway
	}
	if n.unstaged.Load() {
		return quiesce.Target{}, nil
	}
	return quiesce.Target{Path: "/staged"}, nil
}

func (n *node) AnswerFlush(_ context.Context, _ *v1alpha1.NVMeVolumeAttachment, f v1alpha1.Flush) error {
	n.flush.Store(&f)
	return nil
}

func (n *node) AnswerFreeze(ctx context.Context, _ *v1alpha1.NVMeVolumeAttachment, f v1alpha1.Freeze) error {
	if n.freeze.Store(&f); n.cutOff.Load() {
		<-ctx.Done()
	}
	return ctx.Err()
}

type run struct {
	node
	server *quiesce.Server
	ask    func(annotation, value string)
	stop   func()
}

func begin(t *testing.T) *run {
	ctx, stop := context.WithCancel(t.Context())
	r := &run{stop: stop}
	r.server = &quiesce.Server{Freezer: quiesce.Freezer{Kernel: r, Dir: t.TempDir()}, Stacks: r, Answers: r}
	r.ask = func(annotation, value string) {
		r.server.Observe(ctx, &v1alpha1.NVMeVolumeAttachment{ObjectMeta: metav1.ObjectMeta{UID: "a", Annotations: map[string]string{annotation: value}}})
		synctest.Wait()
	}
	return r
}

func TestEachRequestIsFlushedOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := begin(t)
		for _, request := range []string{"1", "1", "none", "3"} {
			r.ask(v1alpha1.FlushRequestAnnotation, request)
		}
		if got := *r.flush.Load(); r.flushes.Load() != 2 || got != (v1alpha1.Flush{Request: 3}) {
			t.Errorf("%d flushes, and the answer %+v", r.flushes.Load(), got)
		}
	})
}

func TestAFlushWaitsForAFailover(t *testing.T) {
	for pause, want := range map[time.Duration]string{10 * time.Second: "", time.Minute: mirror.ErrAway.Error()} {
		synctest.Test(t, func(t *testing.T) {
			r := begin(t)
			r.failingOver.Store(true)
			time.AfterFunc(pause, func() { r.failingOver.Store(false) })
			r.ask(v1alpha1.FlushRequestAnnotation, "1")
			<-time.After(25 * time.Second)
			if got := r.flush.Load(); got == nil || got.Error != want {
				t.Errorf("a failover of %s gives the answer %+v, want the error %q", pause, got, want)
			}
		})
	}
}

func TestAFreezeEnds(t *testing.T) {
	withdraw := func(r *run) { r.ask(v1alpha1.FreezeRequestAnnotation, "") }
	for name, c := range map[string]struct {
		cutOff, unstaged bool
		event            func(*run)
		says             string
	}{
		"withdrawn":              {event: withdraw},
		"the controller dies":    {event: func(*run) {}, says: "limit of 30 s"},
		"no API server":          {cutOff: true, event: func(*run) {}, says: "limit of 30 s"},
		"the plugin stops":       {event: func(r *run) { r.stop() }, says: "canceled"},
		"the attachment is gone": {event: func(r *run) { r.server.Forget(&v1alpha1.NVMeVolumeAttachment{ObjectMeta: metav1.ObjectMeta{UID: "a"}}) }, says: "deleted"},
		"thawed by another":      {event: func(r *run) { r.frozen.Store(false); withdraw(r) }, says: "has ended the freeze"},
		"staged meanwhile":       {unstaged: true, event: func(r *run) { r.unstaged.Store(false); withdraw(r) }, says: "staged"},
	} {
		synctest.Test(t, func(t *testing.T) {
			r := begin(t)
			r.cutOff.Store(c.cutOff)
			r.unstaged.Store(c.unstaged)
			r.ask(v1alpha1.FreezeRequestAnnotation, "1")
			first := *r.freeze.Load()
			if first.Ended || r.frozen.Load() == c.unstaged {
				t.Fatalf("%s: the answer is %+v, and frozen is %v", name, first, r.frozen.Load())
			}
			c.event(r)
			r.server.Wait()
			if last := *r.freeze.Load(); r.frozen.Load() || !last.Ended || last.ID != first.ID || !strings.Contains(last.Error, c.says) || c.says == "" && last.Error != "" {
				t.Errorf("%s: the answer is %+v, and frozen is %v", name, last, r.frozen.Load())
			}
		})
	}
}

func TestTheNextProcessThawsOnlyWhatThePluginHasFrozen(t *testing.T) {
	for _, byAnother := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			r := begin(t)
			r.frozen.Store(byAnother)
			r.ask(v1alpha1.FreezeRequestAnnotation, "1")
			if err := r.server.Freezer.Leftovers()(); err != nil || r.frozen.Load() != byAnother {
				t.Errorf("frozen by another: %v; still frozen: %v, %v", byAnother, r.frozen.Load(), err)
			}
			r.server.Wait()
		})
	}
}

func TestAPathOnAnotherDeviceIsLeftAlone(t *testing.T) {
	if err := (quiesce.Linux{}).Flush(quiesce.Target{Path: t.TempDir(), Number: blockdev.Number{Major: 4000}}); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("got %v", err)
	}
}
