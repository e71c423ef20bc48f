package link_test

import (
	"context"
	"errors"
	"net/netip"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/csi/internal/node/attachment"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper/devmappertest"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator/initiatortest"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/legs"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer/layertest"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/link"
)

var must, volume = layertest.Must, layertest.Volume

var portal = initiator.Portal{Transport: initiator.TCP, Address: netip.MustParseAddr("10.0.0.1"), Port: 4420}

// controlPlane has one attachment.
type controlPlane struct {
	link.Attachments
	attachment.State
}

func (c *controlPlane) Get(context.Context, string, string) (attachment.State, error) {
	return c.State, nil
}

type node struct {
	*link.Node
	t      *testing.T
	kernel *initiatortest.Kernel
	mapper devmappertest.Mapper
	api    controlPlane
}

func newNode(t *testing.T) *node {
	n := &node{t: t, kernel: initiatortest.New(t)}
	n.Node = &link.Node{
		NodeID: "node", Mapper: &n.mapper, Attachments: &n.api, Patience: time.Minute, Now: time.Now,
		Initiator: initiator.New(initiator.Options{Kernel: n.kernel, Sysfs: n.kernel.Sysfs(), Dev: n.kernel.Dev()}),
	}
	n.export()
	return n
}

func (n *node) export() {
	id := volume.Identity()
	must(n.t, n.kernel.Export(initiatortest.Volume{
		NQN: id.NQN, NSID: id.NSID, UUID: id.UUID, Size: 1 << 20, Portals: []initiator.Portal{portal}, AllowedHosts: []string{identity.HostNQN("node")},
	}))
}

func (n *node) leg(attachmentID string) (record.Leg, legs.Link) {
	leg := record.Leg{Name: "replica", UID: volume.UID, AttachmentID: attachmentID, Portals: []string{portal.String()}}
	up, err := n.Legs().Up(n.t.Context(), &leg, legs.Options{})
	must(n.t, err)
	return leg, up
}

func TestAQueueIsParkedUntilItsStorageIsBack(t *testing.T) {
	n := newNode(t)
	d := n.Direct(volume, link.Connection{AttachmentID: "1", Namespace: volume.Identity(), Portals: []initiator.Portal{portal}}, func() (bool, error) { return true, nil })
	observe := func() *layer.State {
		st := &layer.State{}
		must(t, d.Observe(st))
		return st
	}
	must(t, d.Up(t.Context(), observe()))
	must(t, errors.Join(n.Initiator.Disconnect(t.Context(), volume.NQN()), n.kernel.Unexport(volume.NQN()), n.mapper.Hold(observe().Queue)))
	if _, err := d.Repair(t.Context(), observe(), nil); err == nil || !observe().Queue.Parked {
		t.Errorf("without its storage: %+v, %v", observe().Queue, err)
	}
	n.export()
	if _, err := d.Repair(t.Context(), observe(), nil); err != nil || observe().Away != nil || observe().Queue.Parked {
		t.Errorf("with its storage: %+v, %v", observe(), err)
	}
}

func TestAQueueIsNotParkedWhileItsNamespaceMayHoldRequests(t *testing.T) {
	n := newNode(t)
	leg, up := n.leg("1")
	must(t, errors.Join(n.kernel.SetState(volume.NQN(), "connecting"), n.mapper.Hold(up.Queue), n.Legs().Park(t.Context(), leg)))
	if now, err := n.Legs().Observe(leg); err != nil || now.Queue.Parked {
		t.Errorf("%+v, %v", now, err)
	}
}

func TestAQueueIsParkedWhenItsNamespaceHasStoppedWaiting(t *testing.T) {
	for _, answer := range []error{nil, unix.EIO} {
		n := newNode(t)
		leg, up := n.leg("1")
		must(t, errors.Join(n.kernel.SetState(volume.NQN(), "connecting"), n.mapper.Hold(up.Queue)))
		n.kernel.Fault = func(op string) error { return map[bool]error{true: answer}[strings.HasPrefix(op, "read ")] }
		_, err := n.Legs().Repair(t.Context(), &leg, legs.Options{MayPark: true})
		if queue, _ := n.Legs().Queue(leg); queue.Parked != (answer != nil) {
			t.Errorf("after a read that ended with %v: %+v, %v", answer, queue, err)
		}
	}
}

func TestTwoLegsOfOneReplicaHaveTheirOwnQueues(t *testing.T) {
	n := newNode(t)
	old, _ := n.leg("1")
	must(t, n.Legs().Disconnect(t.Context(), old, legs.Admitted))
	_, rebuilt := n.leg("2")
	must(t, n.Legs().Remove(t.Context(), old))
	if all, _ := n.mapper.List(link.Prefix); len(all) != 1 || all[0] != rebuilt.Queue {
		t.Errorf("left are %+v", all)
	}
}

func TestALegThatHasLostItsCacheIsNotConnectedAgain(t *testing.T) {
	n := newNode(t)
	leg, _ := n.leg("1")
	must(t, n.Legs().Disconnect(t.Context(), leg, legs.Admitted))
	n.api.LostCache = "cache"
	if lost, err := n.Legs().Repair(t.Context(), &leg, legs.Options{}); err != nil || lost == "" || n.kernel.Controllers(volume.NQN()) > 0 {
		t.Errorf("lost: %q, %v", lost, err)
	}
}

func TestASurveyShowsALostLeg(t *testing.T) {
	n := newNode(t)
	leg, _ := n.leg("1")
	for state, works := range map[string]bool{"live": true, "connecting": false} {
		must(t, n.kernel.SetState(volume.NQN(), state))
		survey, err := n.Survey()
		if text, queue, serves := survey.Leg(leg); err != nil || (text == "") != works || !queue.Works() || serves != works {
			t.Errorf("%s: %q, %+v, %v", state, text, queue, err)
		}
	}
}

func TestTheOnlyLegRidesOutABurstOfErrors(t *testing.T) {
	n, now := newNode(t), time.Now()
	n.Now = func() time.Time { return now }
	leg, state := n.leg("1")
	seconds := 0
	for ; !state.Refuses && seconds < 60; seconds++ {
		must(t, n.mapper.Hold(state.Queue))
		_, err := n.Legs().Repair(t.Context(), &leg, legs.Options{Alone: true})
		must(t, errors.Join(err, n.mapper.Hold(state.Queue)))
		now = now.Add(time.Second)
		state, err = n.Legs().Observe(leg)
		must(t, err)
	}
	if seconds != 12 {
		t.Errorf("its request is given up after %d s", seconds)
	}
}
