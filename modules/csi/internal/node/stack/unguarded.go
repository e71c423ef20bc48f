package stack

import (
	"context"
	"slices"
	"strings"

	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/host/mdarray"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/guard"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
)

// A guard cannot be put under a device that is in use. So a volume lacks it if an earlier version has staged the
// volume, or if the node could not start an array at that time.

// wantsGuard is false for a volume that is in use. It stays so until the volume is unstaged.
func (s *Stack) wantsGuard(st *layer.State) (bool, error) {
	if s.Guards != guard.Available || !isMapped(st.Device.Name) {
		return false, nil
	}
	now, err := s.Observe()
	if err != nil {
		return false, err
	}
	users, err := s.mounts().Users(now, "")
	if err != nil {
		return false, err
	}
	now.Device = st.Device
	for _, m := range users {
		// A pod that still reads a stack that has failed does not use this device.
		if shows, err := s.mounts().Shows(now, m); err != nil || shows {
			return false, err
		}
	}
	return true, nil
}

// isMapped reports whether a device belongs to the device mapper. A namespace checks the alignment itself.
func isMapped(node string) bool { return strings.HasPrefix(node, "dm-") }

// lacksGuard reports whether a buffer that is not aligned can harm a staged volume.
func (s *Stack) lacksGuard(st *layer.State) bool {
	if s.Guards == guard.Unnecessary || !s.staged() || st.Guarded || st.Failure != "" {
		return false
	}
	return slices.ContainsFunc(st.Blocks, func(b initiator.Block) bool { return isMapped(b.Name) })
}

// unguardedAdvice says what can happen to a volume without its guard, and what to do.
func (s *Stack) unguardedAdvice() string {
	const risk = "with this node's kernel, direct I/O from a buffer that is not aligned can hang the volume or crash the node. "
	const restart = "stop all pods of the claim on this node at the same time (scale a Deployment to 0), and start them again"
	if s.Guards == guard.Unavailable {
		return risk + "To protect the volume, install and load the kernel module " + mdarray.Module + ", restart the node's CSI plugin, then " + restart
	}
	return risk + "To protect the volume, " + restart
}

// reportIfUnguarded has an event on the claim say so, once for each attachment and process, and again after each publish.
func (s *Stack) reportIfUnguarded(ctx context.Context, st *layer.State) error {
	if !s.lacksGuard(st) {
		s.reportedUnguarded.Delete(s.ID)
		return nil
	}
	if attachment, _ := s.reportedUnguarded.Load(s.ID); attachment == s.record.AttachmentID {
		return nil
	}
	if err := s.reportWarning(ctx, s.unguardedAdvice()); err != nil {
		return err
	}
	s.reportedUnguarded.Store(s.ID, s.record.AttachmentID)
	return nil
}
