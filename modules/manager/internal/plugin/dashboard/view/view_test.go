package view

import (
	"fmt"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/plugin/top"
)

func problemLines(s *Snapshot) []string {
	var lines []string
	for _, p := range s.Page(Query{}).Problems.Items {
		lines = append(lines, fmt.Sprintf("%s %s, %s: %s", p.Level, p.Title, p.Reason, p.Command))
	}
	return lines
}

func TestWhatNeedsAttention(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*cluster, volume)
		loads  []top.Volume
		want   []string
	}{
		"nothing": {change: func(*cluster, volume) {}},
		"a replica is stale": {
			change: func(_ *cluster, v volume) { v.degrade() },
			want:   []string{"warning demo/data, Degraded: kubectl describe volumemirror pvc-data"},
		},
		"a rebuild": {
			change: func(_ *cluster, v volume) {
				fail(&v.mirror.Status.Conditions, v1alpha1.ConditionReplicated, v1alpha1.ReasonRebuilding)
			},
			want: []string{"progress demo/data, Rebuilding: kubectl describe volumemirror pvc-data"},
		},
		"a rebuild waits for bad blocks": {
			change: func(_ *cluster, v volume) {
				fail(&v.mirror.Status.Conditions, v1alpha1.ConditionReplicated, v1alpha1.ReasonRebuilding)
				v.mirror.Status.Replicas[1].Unreadable = &v1alpha1.UnreadableData{}
			},
			want: []string{"warning demo/data, Rebuilding: kubectl distort skip-unreadable pvc-data"},
		},
		"replicas differ": {
			change: func(_ *cluster, v volume) {
				fail(&v.mirror.Status.Conditions, v1alpha1.ConditionVerified, v1alpha1.ReasonReplicasDiffer)
			},
			want: []string{"warning demo/data, ReplicasDiffer: kubectl distort repair pvc-data"},
		},
		"no replica is current": {
			change: func(_ *cluster, v volume) {
				fail(&v.mirror.Status.Conditions, v1alpha1.ConditionReplicated, v1alpha1.ReasonNoCurrentReplica)
			},
			want: []string{"broken demo/data, NoCurrentReplica: kubectl distort use-replica pvc-data"},
		},
		"I/O waits": {
			change: func(*cluster, volume) {},
			loads:  []top.Volume{{Name: "pvc-data", Node: "worker", Load: top.Load{Waiting: true}}},
			want:   []string{"broken demo/data, IOWaiting: kubectl distort top"},
		},
		"a broken drive comes before the volume that it degrades": {
			change: func(c *cluster, v volume) {
				v.degrade()
				c.drives[1].Name = "drive-b"
				fail(&c.drives[1].Status.Conditions, v1alpha1.ConditionHardwareAvailable, v1alpha1.ReasonNotFound)
			},
			want: []string{"broken SN-b on b, NotFound: kubectl describe nvmedevice drive-b", "warning demo/data, Degraded: kubectl describe volumemirror pvc-data"},
		},
		"a drive is failing": {
			change: func(c *cluster, _ volume) {
				c.drives[1].Name = "drive-b"
				fail(&c.drives[1].Status.Conditions, v1alpha1.ConditionHealthy, v1alpha1.ReasonDriveFailing)
			},
			want: []string{"warning SN-b on b, DriveFailing: kubectl describe nvmedevice drive-b"},
		},
		"a pool has lost redundancy": {
			change: func(c *cluster, _ volume) {
				pools := []v1alpha1.PoolStatus{{Name: "tank", Ready: true, Degraded: true}}
				c.objects = append(c.objects, &v1alpha1.StorageNode{ObjectMeta: named("", "a"), Status: v1alpha1.StorageNodeStatus{Pools: pools}})
			},
			want: []string{"warning tank on a, Degraded: kubectl describe storagenode a"},
		},
		"what may not be read is no problem": {
			change: func(c *cluster, _ volume) { c.forbidden = []client.Object{&v1alpha1.RDMAStorageNode{}, &corev1.Pod{}} },
		},
		"claims may not be read": {
			change: func(c *cluster, v volume) {
				v.degrade()
				c.forbidden = []client.Object{&corev1.PersistentVolumeClaim{}}
			},
			want: []string{"warning demo/data, Degraded: kubectl describe volumemirror pvc-data"},
		},
	} {
		cluster := newCluster()
		c.change(cluster, cluster.addVolume("data"))
		snapshot := cluster.build(t, c.loads...)
		if diff := cmp.Diff(c.want, problemLines(snapshot)); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
		if snapshot.summary.Volumes != 1 {
			t.Errorf("%s: there are %d volumes", name, snapshot.summary.Volumes)
		}
	}
}

func TestAVolumeWhoseClaimWasRecreatedHasARowOfItsOwn(t *testing.T) {
	c := newCluster()
	claim := c.addVolume("data").claim
	*claim = corev1.PersistentVolumeClaim{ObjectMeta: named("demo", "data")}
	claim.Annotations = map[string]string{"volume.kubernetes.io/storage-provisioner": v1alpha1.DriverName}
	var ids []string
	for _, v := range c.build(t).volumes {
		ids = append(ids, v.ID)
	}
	slices.Sort(ids)
	if diff := cmp.Diff([]string{"demo/data", "pvc-data"}, ids); diff != "" {
		t.Error(diff)
	}
}

func TestTheIOOfASecondNodeCountsOnce(t *testing.T) {
	c := newCluster()
	status := &c.addVolume("data").mirror.Status
	status.Holder = &v1alpha1.MirrorHolder{NodeID: "holder"}
	status.SecondNode = &v1alpha1.MirrorHolder{NodeID: "second"}
	writes := func(node string, rate float64) top.Volume {
		return top.Volume{Name: "pvc-data", Node: node, Load: top.Load{Write: top.Rates{OperationsPerSecond: rate}, DiscardsPerSecond: rate}}
	}
	page := c.build(t, writes("holder", 100), writes("second", 40)).Page(Query{Volume: "demo/data"})
	if got := *page.Selected.IO; got != writes("holder", 100).Load || len(page.Selected.Loads) != 2 {
		t.Errorf("the volume has the I/O %+v, of the loads %+v", got, page.Selected.Loads)
	}
}

func TestQueries(t *testing.T) {
	c := newCluster()
	for _, v := range c.addVolumes(60)[50:] {
		v.degrade()
	}
	snapshot := c.build(t, top.Volume{Name: "pvc-data-00007", Node: "worker", Load: top.Load{Read: top.Rates{OperationsPerSecond: 1}}})
	for name, c := range map[string]struct {
		query Query
		first string
		total int
	}{
		"the worst come first":   {Query{}, "demo/data-00050", 60},
		"the second page":        {Query{VolumePage: 2}, "demo/data-00015", 60},
		"a page beyond the last": {Query{VolumePage: 1 << 30}, "demo/data-00040", 60},
		"words in any case":      {Query{Search: "sn-B  DATA-0003"}, "demo/data-00030", 10},
		"a level":                {Query{Level: Healthy}, "demo/data-00000", 50},
		"a reason and a node":    {Query{Reason: v1alpha1.ReasonDegraded, Node: "a"}, "demo/data-00050", 10},
		"the busiest":            {Query{Sort: "iops"}, "demo/data-00007", 60},
		"another node":           {Query{Node: "c"}, "", 0},
	} {
		list := snapshot.Page(c.query).Volumes
		first := ""
		if len(list.Items) > 0 {
			first = list.Items[0].ID
		}
		if first != c.first || list.Total != c.total || len(list.Items) > volumesPerPage {
			t.Errorf("%s: %d of %d volumes, the first is %q", name, len(list.Items), list.Total, first)
		}
	}
	if problems := snapshot.problems; len(problems) != 1 || problems[0].Others != 9 {
		t.Errorf("ten degraded volumes are the problems %+v", problems)
	}
}
