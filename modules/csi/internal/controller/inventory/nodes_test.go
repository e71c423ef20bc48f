package inventory

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/controlplanetest"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

func TestAReplicatedZvolBeginsWithoutANodeThatIsDown(t *testing.T) {
	type storage = controlplanetest.Storage
	silence := func(s *storage) { s.Node.Status.Conditions[0].Status = metav1.ConditionFalse }
	withdrawPools := func(s *storage, reason string) {
		s.Owner.Status.Conditions[0].Status = metav1.ConditionFalse
		s.Owner.Status.Conditions[0].Reason = reason
		s.Owner.Status.Pools[0].Ready = false
	}
	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		third func(*storage)
		want  int32
	}{
		"it is up":          {func(*storage) {}, 0},
		"it has lost power": {silence, 2},
		"it shuts down":     {func(s *storage) { withdrawPools(s, v1alpha1.ReasonNodeNotReady) }, 2},
		"it has shut down": {func(s *storage) {
			withdrawPools(s, v1alpha1.ReasonNodeNotReady)
			silence(s)
		}, 2},
		"it has shut down without its pool": {func(s *storage) {
			withdrawPools(s, v1alpha1.ReasonNodeNotReady)
			s.Owner.Status.MissingPools = s.Owner.Spec.AuthoritativePoolGUIDs
		}, 0},
		"its pool was broken before": {func(s *storage) {
			withdrawPools(s, v1alpha1.ReasonPoolIdentityMismatch)
			silence(s)
		}, 0},
	} {
		api := fake.NewClientBuilder().WithScheme(scheme)
		for _, guid := range []string{"1", "2", "3"} {
			s := controlplanetest.NewPool("node-"+guid, "default", guid, 1<<30)
			s.Owner.Generation = 1
			if guid == "3" {
				c.third(s)
			}
			api.WithObjects(s.Node, s.Owner)
		}
		volume := request.CreateVolume{Kind: v1alpha1.KindVolume, Transport: v1alpha1.TransportTCP, Size: 1 << 26}
		volume.Replication = request.Replication{Replicas: 3, MinCurrent: 1}
		inventory := &Inventory{cached: api.Build(), defaultDomain: "default"}
		got, err := inventory.Degraded(t.Context(), volume)
		if err != nil || got != c.want {
			t.Errorf("%s: the volume begins with %d replicas (%v), want %d", name, got, err, c.want)
		}
	}
}
