package app_test

import (
	"context"
	"errors"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/app"
	"github.com/distort-io/distort/modules/manager/internal/kube/network"
)

// reachedFrom creates the StorageNode of a node in the default domain.
func reachedFrom(t *testing.T, node string, further ...v1alpha1.DomainName) *v1alpha1.StorageNode {
	t.Helper()
	owner := &v1alpha1.StorageNode{ObjectMeta: metav1.ObjectMeta{Name: node}, Spec: v1alpha1.StorageNodeSpec{NetworkDomain: "default", ReachableFrom: further}}
	create(t, owner)
	return owner
}

func setReachableFrom(t *testing.T, owner *v1alpha1.StorageNode, further ...v1alpha1.DomainName) {
	t.Helper()
	base := owner.DeepCopy()
	owner.Spec.ReachableFrom = further
	if err := server.client.Patch(t.Context(), owner, client.MergeFrom(base)); err != nil {
		t.Fatal(err)
	}
}

func TestReplicasGoWhereAFurtherDomainReaches(t *testing.T) {
	start(t)
	readyDrive(t, "a", 8)
	readyDrive(t, "b", 8)
	readyDrive(t, "c", 64)
	reachedFrom(t, "a", "edge")
	b := reachedFrom(t, "b")
	m := mirror(2)
	m.Spec.Partition.Topology = &v1alpha1.TopologyRequirement{Requisite: eligibility.Domains{"edge"}}
	create(t, m)
	eventually(t, "the second replica waits", replicasOn("", "a"))
	setReachableFrom(t, b, "edge")
	eventually(t, "the second replica is placed", replicasOn("a", "b"))
}

func TestAMigrationKeepsTheDomainsOfThePersistentVolume(t *testing.T) {
	empty(t)
	m := exported(t, "a", "b")
	// The PersistentVolume has a domain that was removed from the nodes since.
	create(t, &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: "m"}, Spec: corev1.PersistentVolumeSpec{
		Capacity: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("8Mi")}, AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
		PersistentVolumeSource: corev1.PersistentVolumeSource{CSI: &corev1.CSIPersistentVolumeSource{Driver: v1alpha1.DriverName, VolumeHandle: v1alpha1.HandleOf(m).String()}},
		NodeAffinity:           network.Settings{}.Affinity(eligibility.Domains{"default", "edge"}),
	}})
	manage(t, func(*app.Options) {})
	readyDrive(t, "c", 64)
	c := reachedFrom(t, "c")
	base := m.DeepCopy()
	m.Spec.Migration = &v1alpha1.Migration{Replica: "a", To: "c"}
	if err := server.client.Patch(t.Context(), m, client.MergeFrom(base)); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the migration has no destination", func(ctx context.Context) error {
		err := server.client.Get(ctx, client.ObjectKeyFromObject(m), m)
		return errors.Join(err, conditionIs(m.Status.Conditions, v1alpha1.ConditionMigrating, metav1.ConditionTrue, v1alpha1.ReasonNoDestination, "3 outside the requested network domains"))
	})
	setReachableFrom(t, c, "edge")
	eventually(t, "the new replica is placed", replicasOn("a", "b", "c"))
}
