package link

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/csi/internal/node/attachment"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
)

// link is a fabric and its queue.
type link struct {
	fabric
	queue queue
	// keepsLoss: something may believe in writes that the storage node has lost, so that loss is never accepted.
	keepsLoss bool
}

// connect brings the fabric up.
func (l *link) connect(ctx context.Context, st *layer.State) error {
	err := l.fabric.connect(ctx)
	if errors.Is(err, initiator.ErrUnreachable) || errors.Is(err, initiator.ErrRefused) {
		err = l.connectAsAttached(ctx, err)
	}
	if err != nil {
		return err
	}
	st.Namespace, err = l.Initiator.Find(ctx, l.Namespace)
	st.Device = st.Namespace
	return err
}

// connectAsAttached asks the attachment why a connect has failed, since the publish context never changes.
func (l *link) connectAsAttached(ctx context.Context, failure error) error {
	a, known := l.askAttachment(ctx)
	switch {
	case !known, a.LostCache != "" && l.keepsLoss:
	case a.LostCache != "":
		// Once nothing is left that believes in the lost writes, the volume is as good as after a crash.
		if err := l.Down(ctx); err != nil {
			return err
		}
		if err := l.Attachments.AcceptLoss(ctx, a.Ref, a.LostCache); err != nil {
			return errors.Join(failure, err)
		}
		return fmt.Errorf("%w (the storage node was restarted uncleanly, and admits this node again in a moment)", failure)
	case l.moved(a.Portals):
		l.Portals = a.Portals
		return l.fabric.connect(ctx)
	}
	return failure
}

// checkSameAttachment proves that a new connection belongs to the attachment whose I/O is queued. A host NQN
// of one attachment proves that by being admitted. The node's own may have been admitted for a later one.
func (l *link) checkSameAttachment(ctx context.Context, d devmapper.Device) error {
	if !l.known() || !strings.HasPrefix(d.Name, l.queue.own) {
		return layer.Errorf(layer.ErrConflict, "%s is not known to belong to the present attachment of volume %s", d.Name, l.ID)
	}
	if l.hostNQN() != identity.HostNQN(l.NodeID) {
		return nil
	}
	if a, known := l.askAttachment(ctx); !known || a.Ended {
		return layer.Errorf(layer.ErrAway, "attachment %s of volume %s is not known to be the current one", l.AttachmentID, l.ID)
	}
	return nil
}

// repair connects again, unless it returns why no I/O may land any more. It makes a new connection only under a queue,
// since nothing else would get the new namespace. It calls moved before it connects to other portals.
func (l *link) repair(ctx context.Context, st *layer.State, moved func() error) (ended string, err error) {
	var a attachment.State
	if st.Away != nil {
		if err := l.parkIfOrphaned(ctx, st.Queue, st.Paths); err != nil {
			l.Log.Error(err, "a queue without a path keeps a processor busy", "volume", l.ID)
		}
		a, _ = l.askAttachment(ctx)
	}
	switch resumes := st.Queue.Name != "" && l.queue.waits; {
	case a.End() != "":
		return a.End(), nil
	case resumes && l.moved(a.Portals):
		if err := l.Initiator.Drop(ctx, l.NQN(), st.Paths); err != nil {
			return "", err
		}
		l.Portals = a.Portals
		if err := moved(); err != nil {
			return "", err
		}
		return "", l.reconnect(ctx)
	case resumes && len(st.Paths) == 0:
		return "", l.reconnect(ctx)
	case st.Queue.Name != "" && st.Namespace.Name != "":
		if err := l.queue.follow(ctx, st); err != nil {
			return "", err
		}
	}
	return "", l.maintain(ctx)
}

// parkIfOrphaned parks a queue whose namespace is gone, or has stopped waiting for these paths.
func (l *link) parkIfOrphaned(ctx context.Context, d devmapper.Device, paths []initiator.Path) error {
	if !l.queue.parks {
		return nil
	}
	if !d.Spins() || d.Stacked() { // the latter was redirected to another queue
		return nil
	}
	backing, found, err := l.backingOf(d)
	if err != nil {
		return err
	}
	if found && !l.failsFast(ctx, backing, paths) {
		return nil
	}
	return l.queue.park(ctx, d)
}

// backingOf returns the namespace below a queue, if the kernel still has that namespace.
func (l *link) backingOf(d devmapper.Device) (_ initiator.Block, found bool, _ error) {
	blocks, err := l.Initiator.Blocks(l.NQN())
	i := slices.IndexFunc(blocks, func(b initiator.Block) bool { return b.Number == d.Backing })
	if err != nil || i < 0 {
		return initiator.Block{}, false, err
	}
	return blocks[i], true, nil
}

// failsFast reports whether the fast_io_fail_tmo of all paths has expired, so that the device holds no request.
// Only a read shows that.
func (l *link) failsFast(ctx context.Context, device initiator.Block, paths []initiator.Path) bool {
	if len(paths) == 0 || slices.ContainsFunc(paths, initiator.Path.Live) {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	return errors.Is(l.Initiator.ProbeBlock(ctx, device), unix.EIO)
}

func (l *link) reconnect(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 3*l.Patience) // a controller that reconnects is the kernel's to wait for
	defer cancel()
	err := l.up(ctx)
	if err == nil {
		l.Log.Info("connected again", "volume", l.ID)
	}
	return err
}

// up brings both fabric and queue up.
func (l *link) up(ctx context.Context) (err error) {
	st := &layer.State{}
	if err = l.connect(ctx, st); err != nil {
		return err
	}
	if st.Queue, err = l.queue.working(st); err != nil {
		return err
	}
	return l.queue.up(ctx, st)
}

// Expand implements layer.Layer.
func (l *link) Expand(ctx context.Context, st *layer.State, atLeast int64) error {
	if err := l.expand(ctx, st, atLeast); err != nil {
		return err
	}
	return l.queue.expand(ctx, st)
}

// Down implements layer.Layer.
func (l *link) Down(ctx context.Context) error {
	if err := l.down(ctx); err != nil {
		return err
	}
	return l.queue.down(ctx)
}
