package link_test

import (
	"errors"
	"testing"
	"time"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator/initiatortest"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/legs"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/link"
)

var localHost = identity.AttachmentHostNQN("node", "1")

// storageNode is a node whose agent offers a local device.
type storageNode struct {
	*node
	now   time.Time
	offer devmapper.Offer
	own   record.Leg
}

func newStorageNode(t *testing.T) *storageNode {
	n := &storageNode{
		node: newNode(t), now: time.Now(),
		offer: devmapper.Offer{UUID: identity.LocalDeviceUUID(localHost), Number: blockdev.Number{Major: 253, Minor: 7}, Size: 1 << 20},
		own:   record.Leg{Name: "replica", UID: volume.UID, AttachmentID: "1", HostNQN: localHost, Portals: []string{portal.String()}},
	}
	n.Now = func() time.Time { return n.now }
	id := volume.Identity()
	must(t, n.kernel.Unexport(id.NQN))
	must(t, n.kernel.Export(initiatortest.Volume{
		NQN: id.NQN, NSID: id.NSID, UUID: id.UUID, Size: 1 << 20, Portals: []initiator.Portal{portal}, AllowedHosts: []string{localHost},
	}))
	n.mapper.Offer(n.offer)
	return n
}

func (n *storageNode) up() devmapper.Device {
	up, err := n.Legs().Up(n.t.Context(), &n.own, legs.Options{})
	must(n.t, err)
	return up.Queue
}

// repairAfter returns the queue after a repair at a later time.
func (n *storageNode) repairAfter(d time.Duration) devmapper.Device {
	n.now = n.now.Add(d)
	_, err := n.Legs().Repair(n.t.Context(), &n.own, legs.Options{})
	must(n.t, err)
	queue, err := n.Legs().Queue(n.own)
	must(n.t, err)
	return queue
}

func TestAQueueTakesOnlyALocalDeviceThatFits(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*storageNode)
		takes  bool
	}{
		"that of its attachment": {func(*storageNode) {}, true},
		"that of another attachment": {change: func(n *storageNode) {
			n.mapper.Withdraw(n.offer.UUID)
			n.offer.UUID = identity.LocalDeviceUUID(identity.AttachmentHostNQN("node", "2"))
			n.mapper.Offer(n.offer)
		}},
		"one that is not expanded yet": {change: func(n *storageNode) {
			n.offer.Size /= 2
			n.mapper.Offer(n.offer)
		}},
		"one that is withdrawn just before the load": {change: func(n *storageNode) {
			n.mapper.Fault = func(op string) error {
				if op == "pin" {
					n.mapper.Withdraw(n.offer.UUID)
				}
				return nil
			}
		}},
		"for a class with a timeout": {change: func(n *storageNode) { n.own.Params.CtrlLossTimeout = new(60) }},
	} {
		t.Run(name, func(t *testing.T) {
			n := newStorageNode(t)
			c.change(n)
			if queue := n.up(); !queue.Works() || queue.UsesLocal() != c.takes {
				t.Errorf("the queue is %+v", queue)
			}
		})
	}
}

func TestAPlainVolumeTakesTheLocalDevice(t *testing.T) {
	n := newStorageNode(t)
	c := link.Connection{AttachmentID: "1", HostNQN: localHost, Namespace: volume.Identity(), Portals: []initiator.Portal{portal}}
	d, st := n.Direct(volume, c, func() (bool, error) { return true, nil }), &layer.State{}
	must(t, d.Up(t.Context(), st))
	if st.Queue.Local != n.offer.Number || st.Device.Number != st.Queue.Number {
		t.Errorf("the state is %+v", st)
	}
}

func TestAQueueFollowsTheAgentsOffer(t *testing.T) {
	n := newStorageNode(t)
	n.up()
	n.mapper.Withdraw(n.offer.UUID)
	if queue := n.repairAfter(0); queue.Local != (blockdev.Number{}) {
		t.Errorf("it keeps a device that was withdrawn: %+v", queue)
	}
	n.mapper.Offer(n.offer)
	if queue := n.repairAfter(time.Minute); !queue.UsesLocal() {
		t.Errorf("it does not take a new offer: %+v", queue)
	}
}

func TestALocalDeviceThatKeepsFailingIsNotTriedAtEachRepair(t *testing.T) {
	n := newStorageNode(t)
	queue := n.up()
	for _, step := range []struct {
		after time.Duration
		back  bool
	}{{0, true}, {time.Second, false}, {time.Minute, true}} {
		must(t, n.mapper.FailLocal(queue))
		if queue = n.repairAfter(step.after); queue.UsesLocal() != step.back {
			t.Fatalf("%s later the queue is %+v", step.after, queue)
		}
	}
}

func TestTheLocalPathDoesNotHideARequestThatKeepsFailing(t *testing.T) {
	n := newStorageNode(t)
	queue := n.up()
	for range 3 {
		must(t, n.mapper.Hold(queue))
		queue = n.repairAfter(time.Minute)
	}
	must(t, n.mapper.Hold(queue))
	if state, err := n.Legs().Observe(n.own); err != nil || !state.Refuses {
		t.Errorf("%+v, %v", state, err)
	}
}

func TestALegThatIsDisconnectedGetsNoLocalIO(t *testing.T) {
	n := newStorageNode(t)
	n.up()
	must(t, n.Legs().Disconnect(t.Context(), n.own, legs.Admitted))
	if queue, err := n.Legs().Queue(n.own); err != nil || queue.UsesLocal() {
		t.Errorf("%+v, %v", queue, err)
	}
}

func TestAQueueKeepsItsTableWhileTheDriveDoesNotAnswer(t *testing.T) {
	n := newStorageNode(t)
	before := n.up()
	n.mapper.Withdraw(n.offer.UUID)
	n.kernel.Fault = func(string) error { return errors.New("no answer") }
	n.mapper.Fault = func(op string) error {
		t.Errorf("the queue is changed: %s", op)
		return nil
	}
	if queue := n.repairAfter(time.Minute); queue != before {
		t.Errorf("the queue is %+v", queue)
	}
}
