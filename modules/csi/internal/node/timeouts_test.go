package node_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"golang.org/x/sys/unix"
	"google.golang.org/grpc/codes"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
)

var classWithTimeouts = map[string]string{"ctrl-loss-tmo": "60", "fast-io-fail-tmo": "10"}

// holdMirror makes the host the only user of a mirror, whose only replica is the volume itself.
func (p *pair) holdMirror() {
	p.change(func(s *v1alpha1.VolumeMirrorStatus) {
		s.Holder = &v1alpha1.MirrorHolder{NodeID: nodeID, ID: stageID, Published: true}
		s.Replicas[0].UID, s.Replicas[0].AttachmentID, s.Replicas[0].Granted = uid, stageID, true
	})
}

func (p *pair) publishWithTimeouts(target string) error {
	return p.publish(func(r *csi.NodePublishVolumeRequest) { r.VolumeContext, r.TargetPath = classWithTimeouts, target })
}

func (p *pair) useWithTimeouts() {
	p.must(p.stage(func(r *csi.NodeStageVolumeRequest) { r.VolumeContext = classWithTimeouts }))
	p.must(p.publishWithTimeouts(p.target()))
}

// withMirrorAndTimeouts runs a test for each way in which a volume gets its mirror. Each call of the harness is a new plugin.
func withMirrorAndTimeouts(t *testing.T, test func(*testing.T, *pair)) {
	for name, steps := range map[string][]func(*pair){
		"inserted under the pod": {(*pair).useWithTimeouts, (*pair).holdMirror},
		"staged later":           {(*pair).holdMirror, (*pair).useWithTimeouts},
	} {
		t.Run(name, func(t *testing.T) {
			withPair(t, func(t *testing.T, p *pair) {
				p.change(func(s *v1alpha1.VolumeMirrorStatus) { s.SecondNode = nil })
				for _, step := range steps {
					step(p)
				}
				p.wantRepaired()
				p.wantRepaired()
				if gate := p.gate(); gate.Target != devmapper.Gate {
					t.Fatalf("the pod's device is %+v", gate)
				}
				test(t, p)
			})
		})
	}
}

// gate returns the device that the first pod has mounted.
func (p *pair) gate() devmapper.Device {
	d, _ := p.deviceOf(p.fs.Mounts()[0].Number)
	return d
}

// wantTimeouts compares ctrl_loss_tmo and fast_io_fail_tmo of the only controller.
func (p *pair) wantTimeouts(want string) {
	p.t.Helper()
	files, err := filepath.Glob(filepath.Join(p.kernel.Sysfs(), "class/nvme/*/*_tmo"))
	p.must(err)
	var shown []string
	for _, file := range files {
		text, err := os.ReadFile(file)
		p.must(err)
		shown = append(shown, strings.TrimSpace(string(text)))
	}
	if got := strings.Join(shown, " "); got != want {
		p.t.Errorf("the timeouts are %q, want %q", got, want)
	}
}

// expireFastIOFail loses the connection, whose namespace fails all reads until restore is called.
func (p *pair) expireFastIOFail() (restore func()) {
	p.must(p.kernel.SetState(nqnOf(uid), "connecting"))
	p.kernel.Fault = func(op string) error {
		if strings.HasPrefix(op, "read ") {
			return unix.EIO
		}
		return p.effect(op)
	}
	return func() {
		p.kernel.Fault = p.effect
		p.must(p.kernel.SetState(nqnOf(uid), "live"))
	}
}

func (p *pair) wantQueueing(want bool) {
	p.t.Helper()
	gate := p.gate()
	queue, _ := p.deviceOf(gate.Backing)
	if gate.Queueing != want || queue.Queueing != want {
		p.t.Errorf("the gate is %+v and the queue %+v; want queueing %t", gate, queue, want)
	}
}

func TestAMirrorHasTheTimeoutsOfItsClassWhileItWantsOneReplica(t *testing.T) {
	withMirrorAndTimeouts(t, func(_ *testing.T, p *pair) {
		p.wantTimeouts("60 10")
		p.objects.Change(func(o *v1alpha1.VolumeMirror) { o.Spec.Replicas = 2 })
		p.wantRepaired()
		p.wantTimeouts("off off")
		p.objects.Change(func(o *v1alpha1.VolumeMirror) { o.Spec.Replicas = 1 })
		p.wantRepaired()
		p.wantTimeouts("60 10")
	})
}

func TestTheNextPodGetsAWorkingMirrorAfterItsConnectionWasGivenUp(t *testing.T) {
	withMirrorAndTimeouts(t, func(t *testing.T, p *pair) {
		p.removeController()
		if failure := p.repair(); !strings.Contains(failure, "given up") || p.gate().Target != devmapper.Dead {
			t.Fatalf("the failure is %q, and the pod's device %+v", failure, p.gate())
		}
		p.must(p.publishWithTimeouts(p.target() + "-next"))
		p.wantRepaired()
		p.wantUses(nqnOf(uid))
		p.wantTimeouts("60 10")
	})
}

func TestAMirrorFailsIOOnlyWhileFastIOFailHasExpired(t *testing.T) {
	withMirrorAndTimeouts(t, func(_ *testing.T, p *pair) {
		p.must(p.kernel.SetState(nqnOf(uid), "connecting"))
		p.wantRepaired()
		p.wantQueueing(true)
		restore := p.expireFastIOFail()
		p.wantRepaired()
		p.wantQueueing(false)
		restore()
		p.wantRepaired()
		p.wantQueueing(true)
	})
}

func TestAMirrorIsUnstagedInAnOutageOnlyIfItsIOFails(t *testing.T) {
	withMirrorAndTimeouts(t, func(t *testing.T, p *pair) {
		p.objects.Change(func(o *v1alpha1.VolumeMirror) { o.Spec.Replicas = 2 })
		p.expireFastIOFail()
		p.must(p.unpublish())
		wantCode(t, p.unstage(), codes.Unavailable)
		p.objects.Change(func(o *v1alpha1.VolumeMirror) { o.Spec.Replicas = 1 })
		p.must(p.unstage())
		p.wantNothing()
	})
}
