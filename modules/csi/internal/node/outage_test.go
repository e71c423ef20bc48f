package node_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"golang.org/x/sys/unix"
	"google.golang.org/grpc/codes"

	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem/filesystemtest"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
)

// queue is the volume's only one.
func (h *host) queue() devmapper.Device {
	h.t.Helper()
	all, err := h.mapper.List("")
	if err != nil || len(all) != 1 {
		h.t.Fatalf("devices %+v, %v; want one", all, err)
	}
	return all[0]
}

// removeController is what the kernel does when a target says "do not retry".
func (h *host) removeController() { h.must(h.kernel.SetPath(nqnOf(uid), portal, "")) }

// hang makes the calls whose name has this prefix wait, until the returned function is called.
func hang(t *testing.T, fault *func(string) error, prefix, suffix string) (release func()) {
	released := make(chan struct{})
	*fault = func(op string) error {
		if strings.HasPrefix(op, prefix) && strings.HasSuffix(op, suffix) {
			select {
			case <-released:
			case <-t.Context().Done():
			}
		}
		return nil
	}
	return func() { close(released) }
}

func inUse(h *host) error { return errors.Join(h.stage(), h.publish()) }

func TestThePodsDeviceOutlivesItsController(t *testing.T) {
	lose := func(h *host) error { h.must(inUse(h)); h.removeController(); return nil }
	eachKill(t, lose, func(h *host) error {
		if h.repair(); h.killed {
			return errKilled
		}
		return nil
	}, func(t *testing.T, h *host) {
		if failure, q := h.repair(), h.queue(); failure != "" || q.Backing != h.namespace().Number || !q.Queueing || h.fs.Mounts()[1].Number != q.Number {
			t.Errorf("failure %q, device %+v, mounts %v", failure, q, h.fs.Mounts())
		}
		if got := h.health(); got != nil {
			t.Errorf("health %q", got)
		}
	})
}

// The node's own host NQN may have been admitted for a later attachment.
func TestAQueueIsNotReleasedWhileItsAttachmentIsUnknown(t *testing.T) {
	h := newHost(t)
	h.must(inUse(h))
	before := h.queue()
	h.removeController()
	h.api.err = errors.New("no answer")
	if h.repair(); h.queue() != before {
		t.Errorf("the device is %+v, was %+v", h.queue(), before)
	}
}

func TestAHostNQNOfOneAttachmentReconnectsWithoutTheAPIServer(t *testing.T) {
	h := newHost(t)
	c := h.encode(attachedAgain(h, false))
	h.must(h.stage(func(r *csi.NodeStageVolumeRequest) { r.PublishContext = c }))
	h.removeController()
	h.api.err = errors.New("no answer")
	if h.repair(); h.queue().Backing != h.namespace().Number {
		t.Errorf("the device is %+v", h.queue())
	}
}

func TestAVolumeFollowsItsStorageToANewAddress(t *testing.T) {
	h := newHost(t)
	h.must(inUse(h))
	moved := exported(uid)
	moved.Portals = []initiator.Portal{secondPortal}
	h.must(errors.Join(h.kernel.Export(moved), h.kernel.SetState(nqnOf(uid), "connecting")))
	h.api.Portals = moved.Portals
	h.repair()
	h.must(h.stage()) // with the old address, as kubelet does when it restarts
	if got := h.health(); got != nil || h.kernel.Controllers(nqnOf(uid)) != 1 {
		t.Errorf("health %q, %d controllers", got, h.kernel.Controllers(nqnOf(uid)))
	}
}

func TestOnlyAnErrorThatOneRequestGetsAgainAndAgainReachesThePod(t *testing.T) {
	h := newHost(t)
	h.must(inUse(h))
	stacks, pause := h.stacks(), time.Second
	// failed reports whether the queue was failed in as many repairs as it takes, before each of which paths have failed.
	failed := func(paths int) bool {
		h.revive()
		for range 4 {
			h.elapsed += pause
			h.must(h.mapper.FailPaths(h.queue().Name, paths))
			_, err := stacks.Repair(t.Context(), theVolume)
			h.must(err)
		}
		return slices.Contains(h.ops, "queueing false")
	}
	if failed(1) || h.queue().FailedPaths != 1 {
		t.Errorf("while a request may be failing slowly the device is %+v; %q", h.queue(), h.ops)
	}
	h.elapsed = time.Minute
	if _, err := stacks.Repair(t.Context(), theVolume); err != nil || h.queue().FailedPaths != 0 {
		t.Errorf("after short outages the device is %+v; %q", h.queue(), h.ops)
	}
	if pause = 0; failed(devmapper.Paths) {
		t.Error("the errors of a moment reach the pod")
	}
	if pause = 6 * time.Second; !failed(devmapper.Paths) || h.queue().FailedPaths != 0 || !h.queue().Queueing {
		t.Errorf("after errors of one request the device is %+v; %q", h.queue(), h.ops)
	}
	h.kernel.Fault = func(string) error { return unix.EIO }
	if failed(devmapper.Paths) || h.queue().FailedPaths != devmapper.Paths || h.queue().Parked { // it is not known to be idle
		t.Errorf("while the target fails everything the device is %+v; %q", h.queue(), h.ops)
	}
}

func TestShortBurstsOfErrorsDoNotAddUp(t *testing.T) {
	h := newHost(t)
	h.must(inUse(h))
	stacks := h.stacks()
	for range 10 {
		h.must(h.mapper.FailPaths(h.queue().Name, devmapper.Paths))
		// The kernel's event causes a repair right after the retry. Further ones come only while there are symptoms.
		for _, pause := range []time.Duration{10 * time.Second, 0, 2 * time.Second} {
			h.elapsed += pause
			if symptoms, _ := stacks.Survey(); pause > 0 && symptoms[theVolume].Text == "" {
				break
			}
			_, err := stacks.Repair(t.Context(), theVolume)
			h.must(err)
		}
	}
	if slices.Contains(h.ops, "queueing false") {
		t.Error("the pod has got an error")
	}
}

func TestOnlyADeadConnectionWithoutAttachmentIsEnded(t *testing.T) {
	for name, c := range map[string]struct {
		state string
		ended bool
		err   error
		want  devmapper.Target
	}{
		"live":                {"live", true, nil, devmapper.Multipath},
		"storage is away":     {"connecting", false, nil, devmapper.Multipath},
		"API server is away":  {"connecting", true, errors.New("no answer"), devmapper.Multipath},
		"attachment is ended": {"connecting", true, nil, devmapper.Dead},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHost(t)
			h.must(inUse(h))
			h.must(h.kernel.SetState(nqnOf(uid), c.state))
			h.api.Ended, h.api.err = c.ended, c.err
			failure, connected := h.repair(), h.kernel.Controllers(nqnOf(uid)) == 1
			if ended := c.want == devmapper.Dead; h.queue().Target != c.want || connected == ended || (failure != "") != ended {
				t.Errorf("device %+v, connected %t, failure %q", h.queue(), connected, failure)
			}
			h.api.Ended, h.api.err = true, nil
			h.must(errors.Join(h.unpublish(), h.unstage()))
			h.wantNothing()
		})
	}
}

func TestOnlyASilentDatasetWithoutAttachmentIsAbandoned(t *testing.T) {
	for name, c := range map[string]struct {
		silent, ended bool
		err           error
		mounts        int
	}{
		"it answers":          {false, true, nil, 2},
		"storage is away":     {true, false, nil, 2},
		"API server is away":  {true, true, errors.New("no answer"), 2},
		"attachment is ended": {true, true, nil, 1},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := newHost(t)
				h.must(h.useDataset("first"))
				if h.api.Ended, h.api.err = c.ended, c.err; c.silent {
					hang(t, &h.fs.Fault, "statfs ", "")
				}
				if h.repair(); len(h.fs.Mounts()) != c.mounts {
					t.Errorf("mounts %v, want %d", h.fs.Mounts(), c.mounts)
				}
				h.api.Ended, h.api.err = true, nil
				h.must(errors.Join(h.unpublish(), h.unstage()))
				h.wantNothing()
			})
		})
	}
}

func TestUnstageWaitsForTheStorageWhileTheAttachmentLives(t *testing.T) {
	for name, outage := range map[string]func(*testing.T, *host) (heal func()){
		"noticed": func(_ *testing.T, h *host) func() {
			h.must(errors.Join(h.stage(), h.kernel.SetState(nqnOf(uid), "connecting")))
			return func() { h.must(h.kernel.SetState(nqnOf(uid), "live")) }
		},
		"not noticed yet": func(t *testing.T, h *host) func() {
			h.must(h.stage())
			return hang(t, &h.kernel.Fault, "read ", "")
		},
		"staged by an earlier release": func(t *testing.T, h *host) func() {
			h.noQueue = true
			h.must(h.stage())
			return hang(t, &h.kernel.Fault, "read ", "")
		},
		"of NFS": func(t *testing.T, h *host) func() {
			h.must(errors.Join(h.useDataset("first"), h.unpublish()))
			return hang(t, &h.fs.Fault, "statfs ", "")
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := newHost(t)
				heal := outage(t, h)
				err := h.unstage()
				if wantCode(t, err, codes.Unavailable); err == nil || !strings.Contains(err.Error(), "until its storage is back") || len(h.fs.Mounts()) != 1 {
					t.Fatalf("%v; mounts %v", err, h.fs.Mounts())
				}
				heal()
				h.must(h.unstage())
				h.wantNothing()
			})
		})
	}
}

// The mount has left the table by then.
func TestNothingIsDisconnectedUnderAnUnmountThatStillWrites(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHost(t)
		h.must(h.stage())
		s, release := h.server(), hang(t, &h.fs.Fault, "unmount ", " done")
		for range 2 {
			_, err := s.NodeUnstageVolume(t.Context(), h.unstageRequest())
			if wantCode(t, err, codes.DeadlineExceeded); h.kernel.Controllers(nqnOf(uid)) != 1 {
				t.Fatal("the volume was disconnected")
			}
		}
		release()
		_, err := s.NodeUnstageVolume(t.Context(), h.unstageRequest())
		h.must(err)
		h.wantNothing()
	})
}

func TestTheNextPodGetsAWorkingVolumeHoweverTheStageHasDied(t *testing.T) {
	timeout := map[string]string{"ctrl-loss-tmo": "10"}
	for name, c := range map[string]struct {
		context map[string]string
		noQueue bool
		die     func(*host)
	}{
		"the connection was given up": {timeout, false, (*host).removeController},
		"without a queue":             {nil, true, (*host).removeController},
		"shut down":                   {nil, false, func(h *host) { h.fs.Remount(h.staging(), "rw", "shutdown") }},
		"made read-only":              {nil, false, func(h *host) { h.fs.Remount(h.staging(), "ro") }},
		"its journal was aborted": {nil, false, func(h *host) {
			h.fs.Abort(h.staging())
			h.fs.Change(nqnOf(uid), func(m *filesystemtest.Medium) { m.Errors = 1 })
		}},
	} {
		t.Run(name, func(t *testing.T) {
			next := func(h *host) error {
				return h.publish(func(r *csi.NodePublishVolumeRequest) { r.VolumeContext, r.TargetPath = c.context, h.target()+"-next" })
			}
			eachKill(t, func(h *host) error {
				h.noQueue = c.noQueue
				h.must(h.stage(func(r *csi.NodeStageVolumeRequest) { r.VolumeContext = c.context }))
				h.must(h.publish())
				if c.die(h); h.repair() == "" {
					t.Error("the monitor reports no failure")
				}
				return nil
			}, next, func(t *testing.T, h *host) {
				h.must(next(h))
				m := h.fs.Mounts()
				if now := h.device().Number; len(m) != 3 || m[0].Number == now || m[1].Number != now || m[2].Number != now || h.repair() != "" {
					t.Errorf("mounts %v; want the old pod's, and two of %s", m, now)
				}
			})
		})
	}
}

func TestALostWriteCacheFailsThePodAndNotTheNext(t *testing.T) {
	h := newHost(t)
	h.must(inUse(h))
	refusing := exported(uid)
	refusing.AllowedHosts = nil
	h.must(h.kernel.Export(refusing))
	h.removeController()
	h.api.LostCache = "cache"
	if failure := h.repair(); !strings.Contains(failure, "may have lost writes") || h.queue().Target != devmapper.Dead || h.api.accepted != "" {
		t.Fatalf("failure %q, device %+v, accepted %q", failure, h.queue(), h.api.accepted)
	}
	h.must(h.unpublish())
	if wantCode(t, h.publish(), codes.Unavailable); h.api.accepted != "cache" {
		t.Errorf("accepted %q", h.api.accepted)
	}
	h.must(h.kernel.Export(exported(uid)))
	h.must(h.publish())
	if got := h.health(); got != nil {
		t.Errorf("health %q", got)
	}
}

func TestAVolumeOfAnEarlierReleaseGetsItsQueueWithItsNextStage(t *testing.T) {
	h := newHost(t)
	h.noQueue = true
	h.must(inUse(h))
	h.noQueue = false
	h.must(inUse(h))
	if h.repair(); h.device().Number != h.namespace().Number || len(h.fs.Mounts()) != 2 {
		t.Fatalf("device %+v, mounts %v", h.device(), h.fs.Mounts())
	}
	h.must(errors.Join(h.unpublish(), h.unstage(), h.stage()))
	if h.device().Number != h.queue().Number {
		t.Errorf("device %+v", h.device())
	}
}

func TestANodeThatGoesDownQueuesNothingAndHasMarkedItsMounts(t *testing.T) {
	h := newHost(t)
	h.must(inUse(h))
	if h.stacks().FailFast(t.Context()); h.queue().Queueing || !slices.Equal(h.marked.paths, []string{h.staging(), h.target()}) {
		t.Errorf("device %+v, marked %v", h.queue(), h.marked.paths)
	}
	if h.repair(); !h.queue().Queueing {
		t.Errorf("after a shutdown that was cancelled, the device is %+v", h.queue())
	}
	if h.must(errors.Join(h.unpublish(), h.unstage())); h.marked.paths != nil {
		t.Errorf("marked %v", h.marked.paths)
	}
}

func TestAnExt4ThatHasNotedAnErrorIsRepairedAndExpanded(t *testing.T) {
	for damage, want := range map[string]int64{"": newSize, "an inode is lost": oldSize} {
		h := newHost(t)
		h.must(errors.Join(h.stage(), h.unstage()))
		h.fs.Change(nqnOf(uid), func(m *filesystemtest.Medium) { m.Errors, m.Damage = 1, damage })
		h.growTarget()
		h.must(inUse(h))
		if size := h.fs.Medium(nqnOf(uid)).Size; size != want {
			t.Errorf("with damage %q the filesystem has %d bytes, want %d", damage, size, want)
		}
		if _, err := h.expand(); damage != "" {
			wantCode(t, err, codes.FailedPrecondition)
		}
	}
}
