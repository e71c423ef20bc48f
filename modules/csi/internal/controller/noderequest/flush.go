package noderequest

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
)

// flushTimeout is how long a node may take to flush a volume.
const flushTimeout = 30 * time.Second

// Flush has the nodes that use a volume write out what they have cached. It returns the value of
// ConsistencyAnnotation for a copy that is taken afterwards. If a node does not flush, the copy may be
// taken all the same, and its requester gets an event.
func (s *Sender) Flush(ctx context.Context, volume handle.Handle, by store.Requester) string {
	err := s.flush(ctx, volume)
	if err == nil {
		return v1alpha1.ConsistencyFlushed
	}
	message := fmt.Sprintf("The copy of volume %s is only crash-consistent, and may lack writes that the pod had not flushed: %v", volume.Name, err)
	s.store.Warn(ctx, by, v1alpha1.ConsistencyCrash, message)
	return v1alpha1.ConsistencyCrash
}

// flush begins with the clients of a shared volume, because what they write out lands in the page cache of the server's node.
func (s *Sender) flush(ctx context.Context, volume handle.Handle) error {
	ctx, cancel := withStepTimeout(ctx, flushTimeout)
	defer cancel()
	clientsErr := s.flushClients(ctx, volume)
	writersErr := s.flushWriters(ctx, volume)
	return errors.Join(clientsErr, writersErr, s.checkNoSecondNode(ctx, volume))
}

func (s *Sender) flushClients(ctx context.Context, volume handle.Handle) error {
	clients, err := s.store.ClientsOf(ctx, volume)
	if err != nil {
		return err
	}
	ctx, cancel := withStepTimeout(ctx, flushTimeout)
	defer cancel()
	return s.flushNodes(ctx, clients)
}

func (s *Sender) flushWriters(ctx context.Context, volume handle.Handle) error {
	writers, err := s.writers(ctx, volume)
	if err != nil {
		return err
	}
	return s.flushNodes(ctx, writers)
}

func (s *Sender) flushNodes(ctx context.Context, attachments []v1alpha1.NVMeVolumeAttachment) error {
	failures := InParallel(len(attachments), func(i int) error { return s.flushNode(ctx, &attachments[i]) })
	return errors.Join(failures...)
}

func (s *Sender) flushNode(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment) error {
	var number int64
	return s.ask(ctx, a, question{
		annotation: v1alpha1.FlushRequestAnnotation,
		value: func(current string) string {
			last, _ := strconv.ParseInt(current, 10, 64) // The first request finds no number.
			number = last + 1
			return strconv.FormatInt(number, 10)
		},
		answered: func(a *v1alpha1.NVMeVolumeAttachment) (bool, error) {
			answer := a.Status.Flush
			if answer == nil || answer.Request < number {
				return false, nil
			}
			return true, errorOf(answer.Error)
		},
	})
}

// checkNoSecondNode returns an error if a second node uses the volume through the relay, since only the holder is asked to flush.
func (s *Sender) checkNoSecondNode(ctx context.Context, volume handle.Handle) error {
	m, err := store.ReadMirror(ctx, s.store.Client, volume)
	if err != nil || m == nil {
		return err
	}
	if m.Status.SecondNode == nil || m.Status.RelayRequest == nil {
		return nil
	}
	return fmt.Errorf("node %s uses the volume through another node, and its page cache is not written out", m.Status.SecondNode.NodeID)
}
