package whatif_test

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/gather"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/whatif"
)

func TestOnlyCopiesInServiceRemain(t *testing.T) {
	i := &gather.Inventory{
		Owners:  []v1alpha1.StorageNode{{ObjectMeta: metav1.ObjectMeta{Name: "evacuated"}, Spec: v1alpha1.StorageNodeSpec{Evacuate: true}}},
		Targets: []v1alpha1.RDMAStorageNode{{ObjectMeta: metav1.ObjectMeta{Name: "down"}}},
	}
	i.Targets[0].Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionReady, Status: metav1.ConditionFalse}}
	for _, c := range []struct{ node, says string }{
		{"here", "only copy"},
		{"down", "out of service on down."},
		{"evacuated", "out of service on down and evacuated."},
		{"well", "elsewhere, on well."},
	} {
		s := v1alpha1.Snapshot{Spec: v1alpha1.SnapshotSpec{NodeName: c.node}, Status: v1alpha1.SnapshotStatus{BackendGUID: "1"}}
		s.Annotations = map[string]string{v1alpha1.ReplicaOfAnnotation: "mirror-snapshot::s:00000000-0000-4000-8000-000000000001"}
		i.Snapshots = append(i.Snapshots, s)
		if got := whatif.Copies(i, nil, "here"); len(got) != 1 || !strings.Contains(got[0].Consequence(), c.says) {
			t.Errorf("with a copy on %s: %+v, want %q", c.node, got, c.says)
		}
	}
}

func TestAMemberOfAGroupIsDeletedWithItsGroup(t *testing.T) {
	member := v1alpha1.Snapshot{Spec: v1alpha1.SnapshotSpec{NodeName: "here", Group: &v1alpha1.SnapshotGroup{Name: "database"}}}
	got := whatif.Copies(&gather.Inventory{Snapshots: []v1alpha1.Snapshot{member}}, nil, "here")
	if len(got) != 1 || !strings.Contains(got[0].Consequence(), "only with its group") {
		t.Errorf("got %+v", got)
	}
}
