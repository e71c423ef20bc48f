package volume

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/event"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// An annotation does not raise the generation, so nothing else reconciles a volume that waits for its handle.
func TestOnlyTheHandleOfARestoredVolumeTriggersAReconcile(t *testing.T) {
	const own, original = "11111111-1111-4111-8111-111111111111", "22222222-2222-4222-8222-222222222222"
	before := &v1alpha1.Volume{ObjectMeta: metav1.ObjectMeta{Name: "v", UID: own}}
	for uid, want := range map[string]bool{own: false, original: true} {
		after, h := before.DeepCopy(), v1alpha1.HandleOf(before)
		h.UID = uid
		v1alpha1.SetHandle(after, h)
		if got := annotationsChanged().Update(event.UpdateEvent{ObjectOld: before, ObjectNew: after}); got != want {
			t.Errorf("handle %s triggers: %t, want %t", h, got, want)
		}
	}
}
