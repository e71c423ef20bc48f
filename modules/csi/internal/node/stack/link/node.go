// Package link is the lowest layer of a block volume: an NVMe-oF connection under a device that queues I/O while
// the connection is lost. A plain volume has one Direct link, and a mirror has a Leg for each replica.
package link

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/go-logr/logr"
	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/attachment"
	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/detach"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/host/tuning"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
)

// Initiator connects to subsystems and finds devices; initiator.Initiator is one.
type Initiator interface {
	Connect(ctx context.Context, t initiator.Target) error
	Maintain(ctx context.Context, t initiator.Target) error
	Find(ctx context.Context, id initiator.Identity) (initiator.Device, error)
	Observe(id initiator.Identity) (initiator.Device, []initiator.Path, error)
	Serves(p initiator.Path) bool
	Idle(p initiator.Path) bool
	Probe(ctx context.Context, d initiator.Device) error
	ProbeBlock(ctx context.Context, b initiator.Block) error
	Paths(isOurs func(hostNQN string) bool) ([]initiator.Path, error)
	Resize(ctx context.Context, id initiator.Identity, atLeast int64) (initiator.Device, error)
	Hold(ctx context.Context, d initiator.Device) (io.Closer, error)
	FailFast(ctx context.Context, isOurs func(hostNQN string) bool) (int, error)
	Disconnect(ctx context.Context, nqn string) error
	Interrupt(ctx context.Context, nqn string) error
	Drop(ctx context.Context, nqn string, paths []initiator.Path) error
	Owner(number blockdev.Number) (nqn string, found bool, err error)
	Blocks(nqn string) ([]initiator.Block, error)
}

// Attachments are this node's objects in the control plane; attachment.Client is one.
type Attachments interface {
	Get(ctx context.Context, volumeUID, attachmentID string) (attachment.State, error)
	AcceptLoss(ctx context.Context, ref formatonce.AttachmentRef, cache string) error
	ReportFailure(ctx context.Context, ref formatonce.AttachmentRef, failure v1alpha1.StageFailure) error
	ReportWarning(ctx context.Context, ref formatonce.AttachmentRef, warning v1alpha1.StageWarning) error
}

// Node is what the links of one node share.
type Node struct {
	// NodeID is the name of the Kubernetes node. Host NQNs follow from it.
	NodeID      string
	Initiator   Initiator
	Mapper      devmapper.Mapper
	Attachments Attachments
	Keys        Keys
	// Tuner may be nil.
	Tuner tuning.Tuner
	// Caches must observe the node's attachments.
	Caches Caches
	// Patience is how long storage may take to answer before it counts as away.
	Patience time.Duration
	Now      func() time.Time
	Log      logr.Logger

	// calls are those of the Mapper that wait for I/O.
	calls detach.Group
	// retries has an entry for each queue that has failed paths.
	retries byQueue[pathFailures]
	// localSwitches has when a queue last got a table for the sake of its local path.
	localSwitches byQueue[time.Time]
	// tuned describes the devices that were below a queue when it was last tuned.
	tuned byQueue[string]
}

// apiTimeout is how long a stack waits for an API server that it can do without.
const apiTimeout = 10 * time.Second

// AskAttachment returns the zero State when the control plane does not answer. Without an ID it
// asks for any attachment of the volume to this node.
func (n *Node) AskAttachment(ctx context.Context, v layer.Volume, id string) (a attachment.State, known bool) {
	ctx, cancel := context.WithTimeout(ctx, apiTimeout)
	defer cancel()
	a, err := n.Attachments.Get(ctx, v.UID, id)
	if err != nil {
		n.Log.Error(err, "the attachment of a volume is not known", "volume", v.ID)
		return attachment.State{}, false
	}
	return a, true
}

// read probes the end of a device, and then its middle, so that one bad block does not count as an outage.
func (n *Node) read(ctx context.Context, d initiator.Device) error {
	err := n.Initiator.Probe(ctx, d)
	if errors.Is(err, unix.EIO) {
		d.Size /= 2
		return n.Initiator.Probe(ctx, d)
	}
	return err
}

// Probe returns why a device does not serve a read in time.
func (n *Node) Probe(ctx context.Context, d initiator.Device) error {
	ctx, cancel := context.WithTimeout(ctx, n.Patience)
	defer cancel()
	return n.read(ctx, d)
}

// Holding implements layer.Holder.
func (n *Node) Holding(ctx context.Context, namespace initiator.Device, do func() error) error {
	hold, err := n.Initiator.Hold(ctx, namespace)
	if err != nil {
		return err
	}
	defer func() {
		if err := hold.Close(); err != nil {
			n.Log.Error(err, "close device", "device", namespace.Path)
		}
	}()
	return do()
}
