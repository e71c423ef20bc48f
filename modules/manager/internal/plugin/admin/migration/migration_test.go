package migration

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/plugin/admin"
)

// cluster has the drives A and B in the nodes a and b, and on A the volumes "data" and "shared".
func cluster() *admin.State {
	s := &admin.State{Snapshots: []v1alpha1.Snapshot{{Spec: v1alpha1.SnapshotSpec{NodeName: "a", Source: v1alpha1.VolumeReference{UID: "data"}}}}}
	for _, node := range []string{"a", "b"} {
		s.Claims = append(s.Claims, v1alpha1.NVMeDeviceClaim{
			Spec: v1alpha1.NVMeDeviceClaimSpec{SerialNumber: strings.ToUpper(node)}, Status: v1alpha1.NVMeDeviceClaimStatus{NodeName: node},
		})
	}
	for _, name := range []string{"data", "shared"} {
		s.Volumes = append(s.Volumes, &v1alpha1.NVMePartition{
			ObjectMeta: metav1.ObjectMeta{Name: name, UID: types.UID(name), Annotations: map[string]string{v1alpha1.DeletionProtectionAnnotation: "true"}},
			Spec:       v1alpha1.NVMePartitionSpec{NodeName: "a", ParentDeviceSerialNumber: "A", Security: v1alpha1.Security{TLS: true}},
			Status:     v1alpha1.NVMePartitionStatus{AllocatedCapacity: 1},
		})
	}
	s.Volumes[1].(*v1alpha1.NVMePartition).Spec.AccessMode = v1alpha1.ReadWriteMany
	return s
}

func TestPlan(t *testing.T) {
	plan := func(name string, w Wish) string {
		s := cluster()
		v, err := Find(s, "default", name)
		if err != nil {
			return err.Error()
		}
		p, err := v.Plan(s, w)
		if err != nil {
			return err.Error()
		}
		return fmt.Sprint(len(p.Leaving), " leave, ", p.migration, p.backend != nil, p.Notes)
	}
	for _, c := range []struct {
		volume string
		wish   Wish
		want   string
	}{
		{"data", Wish{}, "1 leave, &{data } false [Snapshot"},
		{"pv/data", Wish{To: "B"}, "1 leave, &{data B} false"},
		{"data", Wish{Backend: "LVM-thin"}, "1 leave, <nil> true"},
		{"data", Wish{To: "a"}, "0 leave"},
		{"data", Wish{Backend: "partition"}, "0 leave"},
		{"data", Wish{Backend: "gpt"}, "0 leave"},
		{"data", Wish{Backend: "lvol"}, "uses TLS"},
		{"data", Wish{To: "c"}, `--to "c": must be`},
		{"data", Wish{To: "b", Backend: "zfs"}, "can store a ZFS volume"},
		{"data", Wish{From: "b"}, "they are on a"},
		{"data", Wish{Backend: "ceph"}, `--backend "ceph": must be one of`},
		{"data", Wish{Backend: "spdk"}, "uses TLS"},
		{"data", Wish{Thin: true}, "--thin: needs"},
		{"shared", Wish{}, "at most two nodes at a time"},
		{"other", Wish{}, `volume "other": must be`},
		{"shop/data", Wish{}, `volume "shop/data": must be`},
	} {
		if got := plan(c.volume, c.wish); !strings.Contains(got, c.want) {
			t.Errorf("%s %+v: got %q, want %q", c.volume, c.wish, got, c.want)
		}
	}
}

func TestADestinationIsReachableFromTheDomainsOfThePersistentVolume(t *testing.T) {
	s, wish := cluster(), Wish{To: "B"}
	s.Volumes[0].SetNamespace("ns")
	s.Volumes[0].SetUID("00000000-0000-4000-8000-000000000001")
	s.Owners = []v1alpha1.StorageNode{{ObjectMeta: metav1.ObjectMeta{Name: "b"}, Spec: v1alpha1.StorageNodeSpec{NetworkDomain: "hub"}}}
	s.PersistentVolumes = []corev1.PersistentVolume{{Spec: corev1.PersistentVolumeSpec{
		PersistentVolumeSource: corev1.PersistentVolumeSource{CSI: &corev1.CSIPersistentVolumeSource{Driver: v1alpha1.DriverName, VolumeHandle: v1alpha1.HandleOf(s.Volumes[0]).String()}},
		NodeAffinity:           wish.Network.Affinity([]v1alpha1.DomainName{"hub", "edge"}),
	}}}
	v, err := Find(s, "default", "data")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := v.Plan(s, wish); err == nil || !strings.Contains(err.Error(), "StorageNode b lacks network domain edge") {
		t.Errorf("without the domain: %v", err)
	}
	s.Owners[0].Spec.ReachableFrom = []v1alpha1.DomainName{"edge"}
	if _, err := v.Plan(s, wish); err != nil {
		t.Errorf("with the domain: %v", err)
	}
}

func TestEvacuateNamesWhatStays(t *testing.T) {
	for _, place := range []string{"a", "A"} {
		s := cluster()
		s.Volumes[1].(*v1alpha1.NVMePartition).Spec.AccessMode = v1alpha1.ReadOnlyMany
		e, err := Evacuate(s, place)
		if err != nil || len(e.claims) != 1 || len(e.Contents) != 3 ||
			e.Contents[0].Obstacle != "" || !strings.Contains(e.Contents[1].Obstacle, "many nodes may read it") || !strings.Contains(e.Contents[2].Obstacle, "only copy") {
			t.Errorf("%s: %+v, %v", place, e, err)
		}
	}
	if _, err := Evacuate(cluster(), "c"); err == nil {
		t.Error("an unknown node is evacuated")
	}
}

func TestEvacuateSaysThatARawSharedVolumeWillServeTwoNodes(t *testing.T) {
	e, err := Evacuate(cluster(), "a")
	if err != nil {
		t.Fatal(err)
	}
	if single, shared := e.Contents[0], e.Contents[1]; single.Note != "" || shared.Obstacle != "" || shared.Note != twoNodesOnly {
		t.Errorf("got %+v", e.Contents)
	}
}

func TestCancelSaysHowToKeepAVolumeFromFollowingItsPod(t *testing.T) {
	s := cluster()
	s.Volumes[0].(*v1alpha1.NVMePartition).Spec.Placement.FollowPodAfterSeconds = 5
	v, err := Find(s, "default", "data")
	if err != nil {
		t.Fatal(err)
	}
	v.Mirror.UID = "mirror"
	const patch = `{"spec":{"partition":{"placement":{"followPodAfterSeconds":null}}}}`
	if err := v.Cancel(t.Context(), nil); err == nil || !strings.Contains(err.Error(), patch) {
		t.Errorf("got %v", err)
	}
}
