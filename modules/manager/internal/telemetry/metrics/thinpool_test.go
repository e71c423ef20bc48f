package metrics

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestThinPoolsOfDrivesAndOfZFSCountTogether(t *testing.T) {
	drive := v1alpha1.NVMeDevice{Spec: v1alpha1.NVMeDeviceSpec{NodeName: "n1"}, Status: v1alpha1.NVMeDeviceStatus{
		VolumeGroup: &v1alpha1.VolumeGroupStatus{ThinPool: &v1alpha1.ThinPoolUsage{DataPercent: 50, MetadataPercent: 85}},
		Conditions:  []metav1.Condition{{Type: v1alpha1.ConditionThinPoolHealthy, Status: metav1.ConditionFalse}},
	}}
	owner := func(name string, pools ...v1alpha1.PoolStatus) v1alpha1.StorageNode {
		return v1alpha1.StorageNode{ObjectMeta: metav1.ObjectMeta{Name: name}, Status: v1alpha1.StorageNodeStatus{Pools: pools}}
	}
	owners := []v1alpha1.StorageNode{
		owner("n1", v1alpha1.PoolStatus{Thin: &v1alpha1.PoolThinStatus{DataPercent: 90, NearlyFull: true}}, v1alpha1.PoolStatus{Thin: &v1alpha1.PoolThinStatus{}}),
		owner("without thin volumes", v1alpha1.PoolStatus{}),
	}
	names, got := map[*prometheus.Desc]string{thinData: "data", thinMetadata: "metadata", thinUnhealthy: "unhealthy"}, map[string]float64{}
	collectThinPools([]v1alpha1.NVMeDevice{drive}, owners, func(d *prometheus.Desc, value float64, node ...string) { got[node[0]+" "+names[d]] = value })
	if diff := cmp.Diff(map[string]float64{"n1 data": 0.9, "n1 metadata": 0.85, "n1 unhealthy": 2}, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
