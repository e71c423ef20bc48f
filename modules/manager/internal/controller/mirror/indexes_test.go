package mirror

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestARestoredSnapshotHoldsNoRebuildBack(t *testing.T) {
	s := &v1alpha1.Snapshot{ObjectMeta: metav1.ObjectMeta{Name: "s", UID: "00000000-0000-4000-8000-000000000001"}}
	v1alpha1.SetHandle(s, v1alpha1.HandleOf(s))
	if awaitedSourceKeys(s) == nil {
		t.Error("a new snapshot does not wait for its source")
	}
	s.UID = "00000000-0000-4000-8000-000000000002"
	if awaitedSourceKeys(s) != nil {
		t.Error("a restored snapshot waits for its source")
	}
}
