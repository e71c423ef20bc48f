package forcedetach

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestAPlanNamesTheOtherNodeOfAReplicatedVolume(t *testing.T) {
	type status = v1alpha1.VolumeMirrorStatus
	for name, tc := range map[string]struct {
		node             string
		change           func(*status)
		successor, relay string
	}{
		"the holder":                {"a", func(*status) {}, "b", ""},
		"the second node":           {"b", func(*status) {}, "", "a"},
		"a third node":              {"c", func(*status) {}, "", ""},
		"no second node":            {"a", func(s *status) { s.SecondNode = nil }, "", ""},
		"no holder":                 {"b", func(s *status) { s.Holder = nil }, "", ""},
		"a second node that leaves": {"a", func(s *status) { s.SecondNode.Releasing = true }, "", ""},
		"no relay to end":           {"b", func(s *status) { s.Relay = nil }, "", ""},
	} {
		m := &v1alpha1.VolumeMirror{ObjectMeta: metav1.ObjectMeta{Name: "v"}, Status: status{
			Holder: &v1alpha1.MirrorHolder{NodeID: "a", Published: true}, SecondNode: &v1alpha1.MirrorHolder{NodeID: "b", Published: true}, Relay: &v1alpha1.Relay{},
		}}
		tc.change(&m.Status)
		v := &Volume{}
		v.addOtherNode(m, tc.node)
		if v.Successor != tc.successor || v.Relay != tc.relay {
			t.Errorf("%s: got %+v", name, v)
		}
	}
}
