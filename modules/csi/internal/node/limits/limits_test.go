package limits

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
	"github.com/distort-io/distort/modules/csi/internal/telemetry/metrics"
)

var some = v1alpha1.IOLimits{WriteIOPS: 20}

// node has one volume.
type node struct {
	*Keeper
	t *testing.T

	lock          sync.Mutex
	staged        bool
	away, refusal error
	enforced      v1alpha1.IOLimits
	reported      string
	liftRequested bool
	calls         int
}

func (n *node) WithDevice(_ context.Context, _ handle.Handle, do func(blockdev.Number) error) error {
	n.lock.Lock()
	defer n.lock.Unlock()
	if n.calls++; !n.staged || n.away != nil {
		return n.away
	}
	return do(blockdev.Number{})
}

func (n *node) Limit(_ blockdev.Number, l v1alpha1.IOLimits) error {
	if n.refusal == nil {
		n.enforced = l
	}
	return n.refusal
}

func (*node) Writeback(blockdev.Number) int64 { return 4096 }

func (n *node) AnswerLimits(_ context.Context, _ *v1alpha1.NVMeVolumeAttachment, failure string) error {
	n.reported = failure
	return nil
}

func (n *node) RequestLift(_ context.Context, _ *v1alpha1.NVMeVolumeAttachment, lifted bool) error {
	n.set(func() { n.liftRequested = lifted })
	return nil
}

func (n *node) set(change func()) {
	n.lock.Lock()
	defer n.lock.Unlock()
	change()
}

// attach shows the Keeper an attachment that has had each of the limits in turn.
func (n *node) attach(uid types.UID, limits ...v1alpha1.IOLimits) *v1alpha1.NVMeVolumeAttachment {
	a := &v1alpha1.NVMeVolumeAttachment{ObjectMeta: metav1.ObjectMeta{UID: uid}}
	for _, l := range limits {
		a.SetIOLimits(l)
	}
	n.Observe(n.t.Context(), a)
	synctest.Wait()
	return a
}

func (n *node) want(when string, enforced v1alpha1.IOLimits, reported string) {
	n.t.Helper()
	if synctest.Wait(); n.enforced != enforced || n.reported != reported {
		n.t.Errorf("%s the node enforces %+v, and reports %q", when, n.enforced, n.reported)
	}
}

func run(t *testing.T, test func(*node)) {
	synctest.Test(t, func(t *testing.T) {
		n := &node{t: t, staged: true}
		n.Keeper = &Keeper{Stacks: n, Kernel: n, Answers: n}
		test(n)
	})
}

func TestLimitsFollowThePublishAndEachChange(t *testing.T) {
	run(t, func(n *node) {
		n.staged = false
		a := n.attach("a", some)
		n.set(func() { n.staged = true })
		n.Apply(n.t.Context(), a.VolumeHandle())
		n.want("after a publish", some, "")
		n.attach("b", some)
		n.Forget(a)
		n.attach("b", some, v1alpha1.IOLimits{})
		n.want("after their removal", v1alpha1.IOLimits{}, "")
	})
}

func TestTheStatisticsHaveTheLimitAndWhatWaitsForIt(t *testing.T) {
	run(t, func(n *node) {
		name := n.attach("a", some).VolumeHandle().Name
		got := n.Annotate([]metrics.IO{{Volume: name}, {Volume: "other"}})
		if got[0].Write.MaxOperations != some.WriteIOPS || got[0].Writeback != 4096 || got[1] != (metrics.IO{Volume: "other"}) {
			n.t.Errorf("%+v", got)
		}
	})
}

func TestAVolumeWithoutLimitsCostsNothing(t *testing.T) {
	run(t, func(n *node) {
		volume := n.attach("a", v1alpha1.IOLimits{}).VolumeHandle()
		n.Apply(n.t.Context(), volume)
		n.Lift(n.t.Context(), volume)()
		if synctest.Wait(); n.calls > 0 {
			n.t.Errorf("its device was looked for %d times", n.calls)
		}
	})
}

func TestLimitsReturnAfterTheLastFlush(t *testing.T) {
	run(t, func(n *node) {
		volume := n.attach("a", some).VolumeHandle()
		first, second := n.Lift(n.t.Context(), volume), n.Lift(n.t.Context(), volume)
		first()
		n.want("during a flush", v1alpha1.IOLimits{}, "")
		second()
		n.want("after it", some, "")
		n.LiftAll(n.t.Context())
		n.want("at a shutdown", v1alpha1.IOLimits{}, "")
	})
}

func TestOnlyARefusalIsReportedAndBothAreTriedAgain(t *testing.T) {
	run(t, func(n *node) {
		n.away, n.refusal = layer.ErrAway, errors.New("no io.max")
		n.attach("a", some)
		n.want("during an outage", v1alpha1.IOLimits{}, "")
		n.set(func() { n.away = nil })
		<-time.After(retryPause)
		n.want("without the controller", v1alpha1.IOLimits{}, "no io.max")
		n.set(func() { n.refusal = nil })
		<-time.After(retryPause)
		n.want("with it", some, "")
	})
}

func TestAClientAsksItsServerForALiftOnlyWhileItShutsDown(t *testing.T) {
	run(t, func(n *node) {
		n.liftRequested = true // before the reboot
		a := &v1alpha1.NVMeVolumeAttachment{}
		a.Spec.SharedVolume = handle.Handle{Kind: handle.NVMePartition, Namespace: "distort-system", Name: "pvc-1", UID: "0b5e1c1e-58a4-4c0c-9d3e-1f2a3b4c5d6e", Shared: true}.String()
		a.SetIOLimits(some)
		n.Observe(n.t.Context(), a)
		synctest.Wait()
		if n.liftRequested {
			n.t.Error("the request of the last shutdown stays")
		}
		n.LiftAll(n.t.Context())
		if !n.liftRequested {
			n.t.Error("the server is not asked at a shutdown")
		}
	})
}

// second shows the Keeper that this is the second node of a mirror with these limits.
func (n *node) second(volume handle.Handle, limits v1alpha1.IOLimits) {
	m := &v1alpha1.VolumeMirror{Spec: v1alpha1.VolumeMirrorSpec{Partition: &v1alpha1.NVMePartitionSpec{IOLimits: limits}}}
	n.ObserveSeconded(n.t.Context(), map[handle.Handle]*v1alpha1.VolumeMirror{volume: m})
	synctest.Wait()
}

func TestASecondNodeEnforcesTheLimitsOfTheMirror(t *testing.T) {
	run(t, func(n *node) {
		volume := handle.Handle{Kind: handle.VolumeMirror, Name: "pvc-1"}
		n.second(volume, some)
		n.want("without an attachment", some, "")
		n.second(volume, some)
		if n.calls != 1 {
			n.t.Errorf("the same limits were set %d times", n.calls)
		}
		n.second(volume, v1alpha1.IOLimits{})
		n.want("after their removal", v1alpha1.IOLimits{}, "")
		n.ObserveSeconded(n.t.Context(), nil)
		if len(n.volumes) != 0 {
			n.t.Error("the volume is kept after the node has left it")
		}
	})
}

func TestLimitsOutliveAChangeOfTheNodesRole(t *testing.T) {
	run(t, func(n *node) {
		wantKept := func(when string, volume handle.Handle) {
			n.set(func() { n.enforced = v1alpha1.IOLimits{} })
			n.Apply(n.t.Context(), volume)
			n.want(when, some, "")
		}
		a := n.attach("a", some)
		volume := a.VolumeHandle()
		n.second(volume, some)
		n.Forget(a)
		wantKept("as the second node", volume)
		n.attach("b", some)
		n.ObserveSeconded(n.t.Context(), nil)
		wantKept("as the holder", volume)
	})
}
