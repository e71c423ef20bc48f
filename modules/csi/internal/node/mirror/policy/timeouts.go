package policy

import (
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// Timeouts returns the parameters of the volume's class if they may limit the wait for its storage now, and otherwise nil.
// They may if the volume wants one replica, has no other leg, and has no second node, whose I/O would go on waiting.
// o is nil if the object is not known.
func Timeouts(s *record.State, o *v1alpha1.VolumeMirror) *initiator.Params {
	if !s.Serves() || len(s.Legs()) != 1 {
		return nil
	}
	wantsOneReplica := s.Complete
	if o != nil {
		wantsOneReplica = o.Spec.Replicas <= 1
	}
	hasSecondNode := o != nil && o.Status.SecondNode != nil
	if !wantsOneReplica || hasSecondNode {
		return nil
	}
	return s.ClassParams
}
