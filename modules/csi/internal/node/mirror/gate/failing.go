package gate

import "github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"

// StartFailing makes the gate and the queue of the only member pass errors on to the pods, until StopFailing is called.
// The volume must have no other leg, because a dm-mirror would hold those errors.
func (g *Gate) StartFailing(gate, queue devmapper.Device) error {
	if !g.failing.Swap(true) {
		g.log.Info("the class's fast-io-fail-tmo has expired; I/O fails until the replica is back")
	}
	// The gate comes first. Otherwise it would hold the errors of the queue in a busy loop.
	for _, d := range []devmapper.Device{gate, queue} {
		if !d.Queueing {
			continue
		}
		if err := g.node.Mapper.SetQueueing(d.Name, false); err != nil {
			return err
		}
	}
	return nil
}

// StopFailing makes the queue hold I/O again after StartFailing. The next Set does the same for the gate.
func (g *Gate) StopFailing(queue devmapper.Device) error {
	wasFailing := g.failing.Swap(false)
	if !wasFailing || !queue.Works() {
		return nil
	}
	return g.node.Mapper.SetQueueing(queue.Name, true)
}
