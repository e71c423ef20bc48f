package metrics

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/binding"
)

// samples are the values and labels that a function reports, in sorted order.
func samples(collect func(gauge)) (all []string) {
	collect(func(_ *prometheus.Desc, value float64, labels ...string) {
		all = append(all, fmt.Sprint(labels, " ", value))
	})
	slices.Sort(all)
	return all
}

func TestEachBoundVolumeNamesItsClaimOnce(t *testing.T) {
	named := func(name string) metav1.ObjectMeta { return metav1.ObjectMeta{Name: name} }
	mirror := &v1alpha1.VolumeMirror{ObjectMeta: named("migrated"), Spec: v1alpha1.VolumeMirrorSpec{Partition: &v1alpha1.NVMePartitionSpec{}}}
	mirror.Status.Replicas = []v1alpha1.Replica{{Name: "migrated", Node: "a", State: v1alpha1.ReplicaCurrent}, {Name: "copy", Node: "b", State: v1alpha1.ReplicaSyncing}}
	all := []v1alpha1.Slice{
		&v1alpha1.Volume{ObjectMeta: named("plain")}, &v1alpha1.Volume{ObjectMeta: named("released")},
		&v1alpha1.NVMePartition{ObjectMeta: named("migrated")}, &v1alpha1.NVMePartition{ObjectMeta: named("copy")}, mirror,
	}
	bound := func(_ context.Context, s v1alpha1.Slice) (*binding.Record, error) {
		volume := map[string]string{"plain": "plain", "migrated": "migrated", "copy": "migrated"}[s.GetName()]
		if volume == "" {
			return nil, nil
		}
		return &binding.Record{Handle: handle.Handle{Name: volume}, Bound: true, Claim: &corev1.ObjectReference{Namespace: "app", Name: volume}}, nil
	}
	got := samples(func(g gauge) {
		if err := collectClaims(t.Context(), all, bound, g); err != nil {
			t.Fatal(err)
		}
	})
	want := []string{"[migrated app/migrated copy b Syncing] 1", "[migrated app/migrated migrated a Current] 1", "[migrated app/migrated] 1", "[plain app/plain] 1"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestEachNameOfAPoolIsReportedOnce(t *testing.T) {
	owner := v1alpha1.StorageNode{ObjectMeta: metav1.ObjectMeta{Name: "n"}}
	owner.Status.Pools = []v1alpha1.PoolStatus{{Name: "tank", Degraded: true}, {Name: "tank"}, {Name: "well"}}
	got := samples(func(g gauge) { collectPools([]v1alpha1.StorageNode{owner}, g) })
	if diff := cmp.Diff([]string{"[n tank] 1", "[n well] 0"}, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
