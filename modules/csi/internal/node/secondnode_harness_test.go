package node_test

import (
	"context"
	"errors"
	"net/netip"
	"path/filepath"
	"testing"
	"testing/synctest"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/nodekey"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator/initiatortest"
	"github.com/distort-io/distort/modules/csi/internal/node/host/nvmet/nvmettest"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/disk"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
	"github.com/distort-io/distort/modules/csi/internal/node/relay"
	"github.com/distort-io/distort/modules/csi/internal/node/relay/relaytest"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/link"
)

const otherNode = "worker-2"

var (
	relayNamespace = relay.Namespace(uid)
	stageID        = contextOf(uid).AttachmentID
)

// pair is a host whose raw volume has a mirror, and another node that uses the volume too. The only replica is otherUID.
type pair struct {
	*host
	objects *relaytest.Objects
	// nvmet is this host's.
	nvmet nvmettest.Target
	// relayPortal is where the other node listens as the holder. It answers each request at once unless it is silent.
	relayPortal initiator.Portal
	silent      bool
	// writeCache is that of the replica's storage node.
	writeCache string
}

// newPair makes the host the second node.
func newPair(h *host) *pair {
	p := &pair{host: h, writeCache: "first", relayPortal: initiator.Portal{Transport: initiator.TCP, Address: netip.MustParseAddr("10.0.0.2"), Port: 4430}}
	p.objects = relaytest.New(nodeID, theVolume.Handle(), v1alpha1.VolumeMirrorStatus{
		Size: exported(otherUID).Size, Open: true,
		Holder:     &v1alpha1.MirrorHolder{NodeID: otherNode, ID: "other", Published: true},
		SecondNode: &v1alpha1.MirrorHolder{NodeID: nodeID, ID: stageID, Published: true},
		Replicas: []v1alpha1.Replica{
			{Name: "replica", UID: otherUID, Node: "storage", State: v1alpha1.ReplicaCurrent, WriteCache: p.writeCache},
		},
	})
	p.objects.Fault = h.effect
	p.nvmet.Address = netip.MustParseAddr("10.0.0.3")
	store := record.Store{Dir: filepath.Join(h.dir, "mirrors"), Fallback: filepath.Join(h.dir, "fallback")}
	objects := mirrorObjects{p.objects, p}
	h.mirrors = mirror.Options{Store: store, Objects: objects, Disks: emptyDisks{}}
	h.keys.Keyring = &nodekey.MemoryKeyring{}
	h.relays = func() *relay.Server {
		return &relay.Server{Objects: objects, Target: &p.nvmet, Port: 4430}
	}
	return p
}

func withPair(t *testing.T, test func(*testing.T, *pair)) {
	synctest.Test(t, func(t *testing.T) { test(t, newPair(newHost(t))) })
}

func (p *pair) status() v1alpha1.VolumeMirrorStatus { return p.objects.Mirror().Status }

func (p *pair) change(change func(*v1alpha1.VolumeMirrorStatus)) {
	p.objects.Change(func(o *v1alpha1.VolumeMirror) { change(&o.Status) })
}

func (p *pair) use() error { return errors.Join(p.stageRaw(), p.publishRaw(p.target(), false)) }

// answer is what the other node does as the holder.
func (p *pair) answer() {
	s := p.status()
	if s.RelayRequest == nil || s.Relay != nil && s.Relay.ID == s.RelayRequest.ID {
		return
	}
	p.must(p.kernel.Export(initiatortest.Volume{
		NQN: relayNamespace.NQN, UUID: relayNamespace.UUID, Size: s.Size,
		Portals: []initiator.Portal{p.relayPortal}, AllowedHosts: []string{identity.AttachmentHostNQN(nodeID, s.RelayRequest.ID)},
	}))
	at := v1alpha1.Portal{Transport: v1alpha1.TransportTCP, Address: p.relayPortal.Address.String(), Port: int32(p.relayPortal.Port)}
	p.change(func(s *v1alpha1.VolumeMirrorStatus) { s.Relay = &v1alpha1.Relay{ID: s.RelayRequest.ID, Portal: at} })
}

// endRelay is an orderly end of the other node's export.
func (p *pair) endRelay() {
	p.must(p.kernel.Unexport(relayNamespace.NQN))
	p.change(func(s *v1alpha1.VolumeMirrorStatus) { s.Relay = nil })
}

// changePlaces is what distort-manager does when it has fenced the other node. This node is not admitted to the replica yet.
func (p *pair) changePlaces() {
	p.endRelay()
	p.change(func(s *v1alpha1.VolumeMirrorStatus) {
		s.Holder, s.SecondNode, s.RelayRequest = s.SecondNode, s.Holder, nil
	})
}

func (p *pair) admit() {
	p.change(func(s *v1alpha1.VolumeMirrorStatus) { s.Replicas[0].AttachmentID, s.Replicas[0].Granted = "leg", true })
}

// front returns the queue that pods have, or have had.
func (p *pair) front() devmapper.Device {
	p.t.Helper()
	all, err := p.mapper.List(link.PrefixOf(uid))
	if err != nil || len(all) != 1 {
		p.t.Fatalf("queues %+v, %v; want one", all, err)
	}
	return all[0]
}

// wantRepaired is a repair after which the pods can go on, now or later.
func (p *pair) wantRepaired() {
	p.t.Helper()
	if failure := p.repair(); failure != "" {
		p.t.Fatalf("the stage has failed: %s", failure)
	}
}

// wantUses checks to which subsystem the pods' device leads, and that the node has no connection to another one.
func (p *pair) wantUses(nqn string) {
	p.t.Helper()
	if got := p.mediumOf(p.device().Path); got != nqn {
		p.t.Errorf("the device leads to %q, want %s", got, nqn)
	}
	paths, err := p.stacks().Paths()
	if err != nil || len(paths) != 1 {
		p.t.Errorf("connections %v, %v; want one", paths, err)
	}
}

func (p *pair) wantParked() {
	p.t.Helper()
	if front, n := p.front(), p.kernel.Controllers(relayNamespace.NQN); !front.Parked || !front.Queueing || n != 0 {
		p.t.Errorf("the queue is %+v, with %d controllers; want it parked without any", front, n)
	}
}

func (p *pair) wantEnded(failure string) {
	p.t.Helper()
	paths, err := p.stacks().Paths()
	if front := p.front(); failure == "" || front.Target != devmapper.Dead || len(paths) != 0 || err != nil {
		p.t.Errorf("the failure is %q, the queue %+v, and the connections are %v, %v", failure, front, paths, err)
	}
}

// mirrorObjects implement mirror.Objects too.
type mirrorObjects struct {
	*relaytest.Objects
	p *pair
}

func (m mirrorObjects) Update(ctx context.Context, o *v1alpha1.VolumeMirror) error {
	err := m.Objects.Update(ctx, o)
	if err == nil && !m.p.silent && o.Status.Holder.NodeID == otherNode {
		m.p.answer()
	}
	return err
}

func (m mirrorObjects) Leg(_ context.Context, _ *v1alpha1.VolumeMirror, r *v1alpha1.Replica) (record.Leg, error) {
	return record.Leg{
		Name: r.Name, UID: string(r.UID), Node: r.Node, AttachmentID: r.AttachmentID, WriteCache: m.p.writeCache, Origin: r.UID == uid,
		HostNQN: identity.HostNQN(nodeID), Portals: initiator.PortalTexts([]initiator.Portal{portal}),
	}, nil
}

func (mirrorObjects) Holes(context.Context, record.Leg, string) (v1alpha1.Holes, error) {
	return v1alpha1.Holes{}, nil
}

func (mirrorObjects) Count(context.Context, record.Leg, v1alpha1.CheckpointRequest) (bool, error) {
	return false, nil
}

// emptyDisks have what a mirror with one replica needs.
type emptyDisks struct{ disk.Host }

func (emptyDisks) Open(string, bool) (disk.Disk, error)    { return emptyDisk{}, nil }
func (emptyDisks) SectorSize(blockdev.Number) (int, error) { return 512, nil }

type emptyDisk struct{ disk.Disk }

func (emptyDisk) Sync() error  { return nil }
func (emptyDisk) Close() error { return nil }
