package mirror

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// In a handover the pod is that of a second node, which has used the holder's gate through the relay. So the pod outlives
// the holder, with its requests and with all that it was told.

// loseRelay leaves the pod with a parked queue in the kernel of its own node. The queue has the pod's pending requests,
// which the holder may still carry out, too.
func (m *model) loseRelay() {
	m.object.Spec.Partition = &v1alpha1.NVMePartitionSpec{AccessMode: v1alpha1.ReadWriteMany}
	relayed := m.device()
	k := &kernel{connections: []*connection{{replica: &replica{sectorSize: relayed.sectorSize}, closed: true}}}
	front := k.create("front-" + m.next())
	front.resume(&devmapper.Table{Target: devmapper.Multipath, Backing: blockdev.Number{Major: namespaceMajor}, Size: regions * record.ChunkSize})
	front.FailedPaths, front.written = devmapper.Paths, relayed.written
	front.suspend()
	front.Parked, front.Queueing = true, true
	k.front, k.lostCaches = front, m.object.Status.LostCaches
	m.front = front
	for _, b := range m.pending {
		if b != nil {
			m.send(&bio{op: b.op, region: b.region, value: new(*b.value)})
		}
	}
	if m.flushing != nil {
		m.send(&bio{op: flush})
	}
}

// handOver makes the pod's node the holder.
func (m *model) handOver() {
	m.fence()
	m.bootWith(m.front.kernel, true)
}

// closeHolder is the unstage on the holder's node, which first drains the relay.
func (m *model) closeHolder() {
	m.loseRelay()
	holder := m.plugin
	m.until("the relay is drained", func() bool { return holder.top().activity.InFlight == 0 })
	m.await("the volume is closed", func(ctx context.Context) error { return holder.mirrors.Close(ctx, volumeHandle) })
	holder.kill()
}

func (m *model) crashHolder() {
	m.loseRelay()
	m.plugin.kill()
}

// holderEndings are the ways in which a holder leaves the volume to its second node.
var holderEndings = map[string]func(*model){"in order": (*model).closeHolder, "crash": (*model).crashHolder}

// takeOverFront is what the plugin does while its front has no mirror.
func (p *process) takeOverFront(ctx context.Context) {
	err := p.mirrors.TakeOver(ctx, volumeHandle, Succession{Holder: p.holder, Front: p.kernel.front.Name, LostCaches: p.kernel.lostCaches})
	if !errors.Is(err, ErrLostWrites) {
		return
	}
	_ = p.look(func() error {
		counted := p.object.Status.LostCaches != p.kernel.lostCaches
		p.expect(counted || slices.ContainsFunc(p.current(), p.forgot), "the pod is told of lost writes, but no current replica has lost its cache")
		p.toldOfLoss = true
		return nil
	})
}

// lacksMirror reports whether the process has a front that works, and has not opened the volume for it.
func (p *process) lacksMirror() bool {
	if p.kernel.front == nil {
		return false
	}
	front, _ := p.List(p.kernel.front.Name)
	return slices.ContainsFunc(front, devmapper.Device.Works) && p.mirrors.Front(volumeHandle, p.holder) == ""
}

// forgot reports whether a replica has lost the write cache that the pod's writes went to. A new holder is admitted
// with the new cache, and must not release the front's I/O to such a replica.
func (m *model) forgot(r *replica) bool {
	frontWaits := m.front != nil && m.front.Target == devmapper.Multipath
	return r.lostCache() || frontWaits && m.object.Status.Replica(r.name).WriteCache != r.cache
}

func (m *model) losePower(r *replica) { r.data, r.cache = r.durable, m.next() }

// beginRequests leaves a flush, a write and a discard pending that have reached every replica but one.
func (m *model) beginRequests(without *replica) {
	without.lagging = true
	m.request(flush, 0)
	m.request(write, 0)
	m.request(discard, 1)
	without.lagging = false
}

// checkHandover heals the volume, and reads back what the pod believes in.
func (m *model) checkHandover() {
	m.request(write, 2)
	m.request(read, 3)
	m.heal()
	for region := range regions {
		m.request(read, region)
	}
	m.until("the pod has read", m.idle)
	m.checkEqual()
	m.expect(m.failed == 0 && !m.toldOfLoss, "the pod got %d errors; it was told of lost writes: %t", m.failed, m.toldOfLoss)
	m.expect(m.plugin.top() == m.front, "the pod's device is not the gate")
}

func (m *model) gaveUpAReplica() bool {
	return slices.ContainsFunc(m.history, func(effect string) bool { return strings.Contains(effect, string(v1alpha1.ReplicaStale)) })
}

func TestAnOrderlyHandoverCostsNoRebuild(t *testing.T) {
	scenario(t, 2, 2, func(m *model, a, b *replica) {
		for range 3 {
			m.beginRequests(b)
			m.closeHolder()
			m.handOver()
			m.checkHandover()
		}
		m.expect(!m.gaveUpAReplica() && a.compared+b.compared == 0, "%d chunks were compared", a.compared+b.compared)
	})
}

func TestThePluginIsKilledAtAnyMomentOfAHandover(t *testing.T) {
	for name, end := range holderEndings {
		for _, minCurrent := range []int32{1, 2} {
			t.Run(fmt.Sprint(name, ", ", minCurrent, " must be current"), func(t *testing.T) {
				for moment, released := time.Duration(0), false; !released && !t.Failed(); moment += effectTime {
					scenario(t, 2, minCurrent, func(m *model, a, _ *replica) {
						m.beginRequests(a)
						end(m)
						m.handOver()
						for waited := time.Duration(0); waited < moment; waited += effectTime {
							m.manage()
							m.pass(effectTime)
						}
						released = m.front.hadCounters
						m.expect(moment < 5*time.Second, "the pod still waits after %s", moment)
						m.plugin.kill()
						m.start(m.plugin.kernel)
						m.checkHandover()
					})
				}
			})
		}
	}
}

func TestTheFrontRestsUntilEnoughReplicasAreCurrent(t *testing.T) {
	scenario(t, 2, 2, func(m *model, _, b *replica) {
		m.beginRequests(b)
		m.crashHolder()
		b.cut = true
		m.handOver()
		m.mustRest()
		m.expect(m.state().Open() && m.front.Parked && !m.idle(), "the front is %+v, and the state %+v", m.front.Device, m.state())
		m.checkHandover()
	})
}

func TestADegradedVolumeIsHandedOverAndRebuilt(t *testing.T) {
	for name, end := range holderEndings {
		for _, rebuilding := range []bool{false, true} {
			t.Run(fmt.Sprint(name, ", rebuilding: ", rebuilding), func(t *testing.T) {
				scenario(t, 2, 1, func(m *model, a, b *replica) {
					b.cut = true
					m.request(write, 3)
					m.awaitOnly(a)
					if rebuilding {
						b.cut = false
						m.until("the rebuild has begun", func() bool { return m.state().Joined() })
					}
					m.beginRequests(a)
					end(m)
					m.handOver()
					m.until("the pod goes on", m.idle)
					m.checkHandover()
				})
			})
		}
	}
}

func TestAHandoverAvoidsTheReplicaThatHasLostItsCache(t *testing.T) {
	for _, name := range []string{"a", "b"} {
		scenario(t, 2, 1, func(m *model, _, _ *replica) {
			m.crashHolder()
			m.losePower(m.replicas[name])
			m.handOver()
			m.checkHandover()
		})
	}
}

func TestLostCachesDoNotMatterAfterAnOrderlyClose(t *testing.T) {
	scenario(t, 2, 1, func(m *model, a, b *replica) {
		m.closeHolder()
		m.losePower(a)
		m.losePower(b)
		m.handOver()
		m.checkHandover()
	})
}

func TestAPodDoesNotGoOnWithoutItsUnflushedWrites(t *testing.T) {
	run := func(m *model, a, b *replica) {
		m.crashHolder()
		m.request(read, 0)
		m.losePower(a)
		m.losePower(b)
		m.handOver()
		m.until("the takeover is refused", func() bool { return m.toldOfLoss })
		m.mustRest()
		m.expect(!m.idle() && !m.state().Open(), "the volume was opened for the pod")

		m.plugin.kill()
		m.takeOver()
		m.heal()
		m.expect(m.object.Status.LostCaches == 1, "the next pod's node has counted %d losses", m.object.Status.LostCaches)
	}
	scenario(t, 2, 1, run)
	if err := sabotaged(t, 2, 1, lostCacheHidden, run); err == nil || !strings.Contains(err.Error(), "region 0 reads 0") {
		t.Errorf("the model does not notice a takeover that ignores the caches: %v", err)
	}
}

// The holder may reboot, and open the volume again, before the second node gets it.
func TestAPodDoesNotGoOnAfterAnEarlierHolderHasCountedALoss(t *testing.T) {
	scenario(t, 2, 1, func(m *model, _, _ *replica) {
		m.closeHolder()
		m.object.Status.LostCaches++
		m.handOver()
		m.until("the takeover is refused", func() bool { return m.toldOfLoss })
	})
}
