package storagenode

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/network"
	"github.com/distort-io/distort/modules/manager/internal/plugin/admin"
)

func TestADriveMovesToANodeThatAllDomainsOfItsVolumesReach(t *testing.T) {
	var settings network.Settings
	v := &v1alpha1.NVMePartition{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "v", UID: "00000000-0000-4000-8000-000000000001"}, Spec: v1alpha1.NVMePartitionSpec{NodeName: "a"}}
	s := &admin.State{
		Owners: []v1alpha1.StorageNode{
			{ObjectMeta: metav1.ObjectMeta{Name: "a"}, Spec: v1alpha1.StorageNodeSpec{NetworkDomain: "rack-a", ReachableFrom: eligibility.Domains{"edge", "later"}}},
			{ObjectMeta: metav1.ObjectMeta{Name: "b"}, Spec: v1alpha1.StorageNodeSpec{NetworkDomain: "rack-b", ReachableFrom: eligibility.Domains{"rack-a"}}},
		},
		PersistentVolumes: []corev1.PersistentVolume{{Spec: corev1.PersistentVolumeSpec{
			PersistentVolumeSource: corev1.PersistentVolumeSource{CSI: &corev1.CSIPersistentVolumeSource{Driver: v1alpha1.DriverName, VolumeHandle: v1alpha1.HandleOf(v).String()}},
			NodeAffinity:           settings.Affinity(eligibility.Domains{"rack-a", "edge"}),
		}}},
	}
	m := &Medium{To: "b", Volumes: []Volume{{object: v}}}
	if got := m.obstacle(s, "a", settings); !strings.Contains(got, "tied to network domain edge, and node b") {
		t.Errorf("without one of the domains: %q", got)
	}
	s.Owners[1].Spec.ReachableFrom = eligibility.Domains{"rack-a", "edge"}
	if got := m.obstacle(s, "a", settings); got != "" {
		t.Errorf("with both: %q", got)
	}
}
