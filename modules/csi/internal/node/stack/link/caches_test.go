package link

import (
	"testing"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

func TestALegSkipsFlushesOnlyWhileItsAttachmentSaysSo(t *testing.T) {
	n := &Node{}
	leg := record.Leg{AttachmentID: "1", NoWriteCache: true}
	if skips := n.Legs().link(leg).queue.skipsFlushes; skips != nil {
		t.Errorf("before its attachment is observed, the setting becomes %t", *skips)
	}
	a := &v1alpha1.NVMeVolumeAttachment{Spec: v1alpha1.NVMeVolumeAttachmentSpec{AttachmentID: "1"}}
	for _, want := range []bool{true, false} {
		a.Status.NoWriteCache = want
		n.Caches.Observe(t.Context(), a)
		if skips := n.Legs().link(leg).queue.skipsFlushes; skips == nil || *skips != want {
			t.Errorf("the setting does not become %t", want)
		}
	}
}
