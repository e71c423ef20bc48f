// Package legs reaches the replicas of a mirror. Each leg is a connection under a queue: a device that holds I/O while
// the connection is lost. So the kernel's mirror sees no error when a node or a link fails. It only waits.
package legs

import (
	"context"
	"errors"

	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// Errors that all packages of the mirror share.
var (
	// ErrAway means that the volume does not serve I/O now.
	ErrAway = errors.New("too few replicas")
	// ErrChanged means that the object, a leg or a device has changed since it was observed. The step is decided again.
	ErrChanged = errors.New("the mirror has changed")
)

// Link is what this node has of a leg.
type Link struct {
	// Queue is zero if the leg has no queue, or only one that has ended.
	Queue devmapper.Device
	// Disk is the device node of the NVMe namespace, if there is one. The plugin's own I/O goes there, because the
	// queue may be pointed at another replica.
	Disk string
	// Away is why I/O does not reach the replica now, or nil.
	Away error
	// Refuses is true if the queue holds a request that has failed again after each of several repairs.
	Refuses bool
}

// Options say how a leg is connected or repaired.
type Options struct {
	// Scanned asks for a connection whose Disk does not wait for ever, because a job reads it.
	Scanned bool
	// Alone is true if no dm-mirror is above the leg. Its requests are then retried like those of a plain volume.
	Alone bool
	// MayPark lets a repair park the leg's queue while it has no path.
	MayPark bool
	// Timeouts, unless nil, replace the leg's parameters and the timeout of Scanned. The leg's queue still holds I/O.
	Timeouts *initiator.Params
}

// Expiry says which timeout of a lost connection has expired.
type Expiry int

const (
	// NotExpired means that the connection works, or that I/O still waits for it.
	NotExpired Expiry = iota
	// FailsFast means that fast-io-fail-tmo has expired. The kernel still tries to reconnect.
	FailsFast
	// GivenUp means that the kernel has removed the connection, as it does when ctrl-loss-tmo has expired.
	GivenUp
)

// Parting says what a target may do while its leg is disconnected.
type Parting int

const (
	// Admitted means that the target keeps the connection until the node has ended it.
	Admitted Parting = iota
	// Fenced means that the target may close the connection at any moment, so the node must send it nothing. If that
	// happens during the orderly shutdown of a controller, the kernel waits a minute for the answer.
	Fenced
)

// Links connect legs. Package link has the real implementation.
type Links interface {
	// Observe sends no I/O, and cannot hang.
	Observe(record.Leg) (Link, error)
	// Queue returns only the leg's queue, without reading the state of its controllers.
	Queue(record.Leg) (devmapper.Device, error)
	// Up connects a leg and creates its queue. It may update the leg's portals and key.
	Up(context.Context, *record.Leg, Options) (Link, error)
	// Repair connects a leg again under its queue, and may update it like Up. lost is why that may never be done, or empty.
	Repair(context.Context, *record.Leg, Options) (lost string, err error)
	// Probe reads from the replica, to see that it answers now.
	Probe(context.Context, record.Leg) error
	// Expiry is for a leg that was repaired with these Options.Timeouts. It may take two seconds.
	Expiry(ctx context.Context, leg record.Leg, timeouts initiator.Params) (Expiry, error)
	// Grow waits until the leg's queue has at least so many bytes.
	Grow(ctx context.Context, leg record.Leg, atLeast int64) error
	// Disconnect ends all connections to the replica. The leg's I/O waits in its queue.
	Disconnect(context.Context, record.Leg, Parting) error
	// Park lets the I/O of a disconnected leg wait without keeping a processor busy. Read-ahead fails meanwhile.
	Park(context.Context, record.Leg) error
	// Redirect sends the I/O of the leg's queue to another device.
	Redirect(ctx context.Context, leg record.Leg, to devmapper.Device) error
	// Remove fails the I/O of the leg's queue for good, and removes the queue.
	Remove(context.Context, record.Leg) error
}
