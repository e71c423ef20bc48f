package gate

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/legs"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/policy"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// Gate opens and closes the device that the pods of one volume use. It is safe for concurrent use.
type Gate struct {
	node *Node
	file *record.File
	log  logr.Logger

	// lock is held while the gate is opened or closed, and guards closedOnPurpose. It is a channel, because the tests'
	// clock does not advance while a goroutine waits for a mutex.
	lock chan struct{}
	// closedOnPurpose is true from Close until the next Set that opens the gate.
	closedOnPurpose bool
	// draining is true while the gate is suspended for a drain, or is about to be.
	draining atomic.Bool
	// failing is true from StartFailing until StopFailing.
	failing atomic.Bool
}

// New returns the gate of the volume whose state is in a file.
func New(node *Node, file *record.File, log logr.Logger) *Gate {
	return &Gate{node: node, file: file, log: log, lock: make(chan struct{}, 1)}
}

func (g *Gate) acquire() { g.lock <- struct{}{} }

func (g *Gate) release() { <-g.lock }

// Adjust calls Set with the devices as they are now.
func (g *Gate) Adjust(s *record.State) error {
	all, err := g.node.Devices(s)
	if err != nil {
		return err
	}
	return g.Set(s, all)
}

// Set closes the gate above a dm-mirror that has diverged, and opens it if no dm-mirror is troubled. It leaves a
// gate alone that fails I/O on purpose.
func (g *Gate) Set(s *record.State, all Devices) error {
	if g.failing.Load() {
		return nil
	}
	gate := all.Gate(s)
	if !CanQueue(gate) || gate.Parked { // the front of a second node has no path until it gets the table of a gate
		return nil
	}
	if g.lostQueueing(gate) {
		if err := g.node.Mapper.SetQueueing(gate.Name, true); err != nil {
			return err
		}
		gate.Queueing = true
	}
	switch {
	case all.Contain(Diverged):
		return errors.Join(g.close(gate), g.resumeMembers(s))
	case all.Contain(Troubled):
		return g.resumeMembers(s)
	case gate.FailedPaths > 0:
		// The dm-mirror may have been read just before it failed, and the gate just after.
		if now, err := g.node.Devices(s); err != nil || now.Contain(Troubled) {
			return err
		}
	}
	g.acquire()
	defer g.release()
	g.closedOnPurpose = false
	return g.reopen(s, gate)
}

// lostQueueing reports whether a gate would fail I/O if it were closed, because a plugin was killed while it suspended the gate.
func (g *Gate) lostQueueing(gate devmapper.Device) bool {
	if gate.Queueing || gate.Suspended {
		return false
	}
	return !g.node.changing(gate.Name) && !g.node.GoingDown()
}

// close makes new I/O wait in the gate. It does not touch a gate that is being suspended, which admits nothing either:
// a kill would leave that gate without queueing, and it would then fail I/O if it were closed.
func (g *Gate) close(gate devmapper.Device) error {
	g.acquire()
	defer g.release()
	g.closedOnPurpose = true
	if !gate.Queueing || g.draining.Load() {
		return nil
	}
	return g.node.Mapper.Hold(gate)
}

// StopIOTo closes the gate, and waits a while until the queues of members that leave are idle. Those members are fenced
// as soon as they are Stale, and the kernel would log an error for each request that is still on its way. The gate
// opens again when their queues are redirected.
func (g *Gate) StopIOTo(ctx context.Context, gate devmapper.Device, leaving []policy.Member) error {
	if err := g.close(gate); err != nil {
		return err
	}
	var queues []blockdev.Number
	for _, m := range leaving {
		queues = append(queues, m.Queue.Number)
	}
	ctx, cancel := context.WithTimeout(ctx, g.node.Timeout/2)
	defer cancel()
	_ = g.awaitIdle(ctx, queues) // a request that takes longer is sent again, as in a failover
	return nil
}

// replaceMirror gives a dm-mirror another table, which gets the writes that the device holds. It first lets all other
// I/O end. The load then has nothing to wait for, so a kill cannot leave the device stuck.
func (g *Gate) replaceMirror(ctx context.Context, s *record.State, mirror devmapper.Device, t devmapper.Table) error {
	gate, err := g.node.Device(s.GateName())
	if err != nil {
		return err
	}
	if CanQueue(gate) {
		if err := g.close(gate); err != nil {
			return err
		}
		if err := g.awaitIdle(ctx, mirror.Mirror.Used()); err != nil {
			return err
		}
	}
	mirror, err = g.node.Device(mirror.Name)
	if err != nil || mirror.Name == "" {
		return err
	}
	if s.Open() && isUnjudged(s, mirror) {
		return legs.ErrChanged // the new table would erase the evidence
	}
	return g.node.ensure(ctx, mirror.Name, t)
}

// FailWaiting fails the I/O that waits in the queue of the only member, as the I/O of a volume without replicas would fail.
func (g *Gate) FailWaiting(gate, queue devmapper.Device) (err error) {
	const failingTime = 50 * time.Millisecond
	g.log.Info("the only replica keeps failing a request; the I/O that is queued fails")
	fromBelow := []devmapper.Device{queue}
	for _, leg := range g.file.Load().Dropped {
		if dropped, _ := g.node.Links.Queue(leg); dropped.Queueing && dropped.Backing == queue.Number {
			fromBelow = append(fromBelow, dropped)
		}
	}
	if gate.Queueing {
		fromBelow = append(fromBelow, gate)
	}
	for _, d := range slices.Backward(fromBelow) {
		err = errors.Join(err, g.node.Mapper.SetQueueing(d.Name, false))
	}
	<-time.After(failingTime)
	for _, d := range slices.Backward(fromBelow) {
		err = errors.Join(err, g.node.Mapper.SetQueueing(d.Name, true))
	}
	return err
}
