package model

import (
	"reflect"
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestPlaceAndStorageOfAgree(t *testing.T) {
	source, topology := v1alpha1.VolumeSource{Snapshot: &v1alpha1.SnapshotReference{Name: "s"}}, &v1alpha1.TopologyRequirement{}
	for medium, want := range map[string]Placement{
		"drive S1": {Location: Location{Node: "a", Serial: "S1"}, Claim: &v1alpha1.ObjectReference{Name: "c"}, MovedFrom: "b", Topology: topology, Source: source},
		"pool 7":   {Location: Location{Node: "a", Pool: "7"}, Domain: "d", MovedFrom: "b", Topology: topology, Source: source},
	} {
		s := v1alpha1.NewSlice(want.Kind())
		Place(s, func(p *Placement) { *p = want })
		if got := StorageOf(s); got.Placement != want || got.Medium() != medium || s.GetTargetNode() != "a" {
			t.Errorf("%s: read %+v", medium, got)
		}
		if Place(s, func(p *Placement) { *p = Placement{} }); !reflect.DeepEqual(s, v1alpha1.NewSlice(want.Kind())) {
			t.Errorf("%s: without its placement it is %+v", medium, s)
		}
	}
}

func TestAVolumeReadsTheSameWithAndWithoutAMirror(t *testing.T) {
	single := &v1alpha1.Volume{ObjectMeta: metav1.ObjectMeta{Name: "v", UID: "00000000-0000-4000-8000-000000000001"}, Spec: v1alpha1.VolumeSpec{OwnerNode: "a", Thin: true}}
	mirror := v1alpha1.NewMirrorOver(single)
	mirror.Status.Replicas = []v1alpha1.Replica{{Name: "v", UID: single.UID, Node: "a", State: v1alpha1.ReplicaCurrent}, {Name: "new", State: v1alpha1.ReplicaSyncing}}
	mirror.Status.Holder = &v1alpha1.MirrorHolder{NodeID: "a"} // it only rebuilds
	for _, s := range []v1alpha1.Slice{single, mirror} {
		v := Of(s)
		if v.Wanted != 1 || v.Holder != nil || !slices.Equal(v.Current(), mirror.Status.Replicas[:1]) || HandleOf(s) != v1alpha1.HandleOf(single) || !StorageOf(s).Thin {
			t.Errorf("%T reads as %+v", s, v)
		}
	}
}
