package mirror

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestRebuildsWaitForTheFailoversOfTheirHolder(t *testing.T) {
	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	now := time.Unix(1e9, 0)
	mirror := func(name string) *v1alpha1.VolumeMirror {
		return &v1alpha1.VolumeMirror{
			ObjectMeta: metav1.ObjectMeta{Name: name},
			Spec:       v1alpha1.VolumeMirrorSpec{Replicas: 2, MinCurrentReplicas: 1, Partition: &v1alpha1.NVMePartitionSpec{}},
			Status: v1alpha1.VolumeMirrorStatus{Holder: &v1alpha1.MirrorHolder{NodeID: "holder", Published: true}, Open: true, Replicas: []v1alpha1.Replica{
				{Name: "first", Node: "lost", State: v1alpha1.ReplicaCurrent, AttachmentID: "1", Granted: true},
				{Name: "second", Node: "alive", State: v1alpha1.ReplicaCurrent, AttachmentID: "2", Granted: true},
			}},
		}
	}
	giveUp := func(m *v1alpha1.VolumeMirror, ago time.Duration) {
		m.Status.Replicas[0].Set(v1alpha1.ReplicaStale, "", now.Add(-ago))
	}
	const own = failoverTime - 2*time.Second
	for name, c := range map[string]struct {
		change func(m, other *v1alpha1.VolumeMirror)
		want   time.Duration
	}{
		"another volume may follow":    {func(_, _ *v1alpha1.VolumeMirror) {}, own},
		"it has followed":              {func(_, other *v1alpha1.VolumeMirror) { giveUp(other, 0) }, failoverTime},
		"none has followed":            {func(m, _ *v1alpha1.VolumeMirror) { giveUp(m, failoverTime) }, 0},
		"the other has another holder": {func(_, other *v1alpha1.VolumeMirror) { other.Status.Holder.NodeID = "other" }, 0},
		"the other is on other nodes":  {func(_, other *v1alpha1.VolumeMirror) { other.Status.Replicas[0].Node = "third" }, 0},
		"pods wait for the rebuild":    {func(m, _ *v1alpha1.VolumeMirror) { m.Spec.MinCurrentReplicas = 2 }, 0},
		"the volume is being detached": {func(m, _ *v1alpha1.VolumeMirror) { m.Status.Holder.Releasing = true }, 0},
		"a pod is starting":            {func(m, _ *v1alpha1.VolumeMirror) { m.SetHolder(m.Status.Holder, now) }, 0},
		"it is not staged yet":         {func(m, _ *v1alpha1.VolumeMirror) { m.Status.Open = false }, 0},
		"one of three is late": {func(m, other *v1alpha1.VolumeMirror) {
			giveUp(m, nextFailoverTime)
			giveUp(other, nextFailoverTime-time.Second)
			other.Status.Replicas[1].Node = "lost"
		}, time.Second},
		"a migration has ended":         {func(m, _ *v1alpha1.VolumeMirror) { m.Status.Replicas[0].Leaving = true }, 0},
		"the holder's clock is far off": {func(m, _ *v1alpha1.VolumeMirror) { giveUp(m, -time.Hour) }, 0},
	} {
		m := mirror("own")
		other := mirror("other")
		giveUp(m, 2*time.Second)
		c.change(m, other)
		r := &Reconciler{
			Clock:  func() time.Time { return now },
			Client: fake.NewClientBuilder().WithScheme(scheme).WithObjects(m, other).WithIndex(m, byRelative, relativeKeys).Build(),
		}
		if got, err := r.untilFailoversEnd(t.Context(), m); got != c.want || err != nil {
			t.Errorf("%s: waits %s, want %s: %v", name, got, c.want, err)
		}
	}
}
