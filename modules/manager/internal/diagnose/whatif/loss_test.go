package whatif_test

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/gather"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/whatif"
)

func TestOnlyAVolumeWithoutAnotherCopyIsLost(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*gather.Inventory, *v1alpha1.VolumeMirrorStatus)
		want   whatif.Outcome
	}{
		"both are current": {func(*gather.Inventory, *v1alpha1.VolumeMirrorStatus) {}, whatif.Heals},
		"the other is away": {func(_ *gather.Inventory, m *v1alpha1.VolumeMirrorStatus) {
			m.Replicas[1].AwaySince = &metav1.Time{Time: now}
		}, whatif.Waits},
		"it was replaced":       {func(_ *gather.Inventory, m *v1alpha1.VolumeMirrorStatus) { m.Replicas = m.Replicas[1:] }, whatif.Heals},
		"the other is stale":    {func(_ *gather.Inventory, m *v1alpha1.VolumeMirrorStatus) { m.Replicas[1].State = v1alpha1.ReplicaStale }, whatif.Stale},
		"the mirror is missing": {func(i *gather.Inventory, _ *v1alpha1.VolumeMirrorStatus) { i.Mirrors = nil }, whatif.Stale},
		"both are on the drive": {func(i *gather.Inventory, _ *v1alpha1.VolumeMirrorStatus) { i.Partitions[1].Spec = i.Partitions[0].Spec }, whatif.Lost},
		"the other is gone":     {func(i *gather.Inventory, _ *v1alpha1.VolumeMirrorStatus) { i.Partitions = i.Partitions[:1] }, whatif.Lost},
		"it is no replica":      {func(i *gather.Inventory, _ *v1alpha1.VolumeMirrorStatus) { i.Partitions[0].Annotations = nil }, whatif.Lost},
	} {
		i := world()
		i.Mirrors = []v1alpha1.VolumeMirror{{ObjectMeta: metav1.ObjectMeta{Name: "pvc", UID: "00000000-0000-4000-8000-000000000001"}}}
		m := &i.Mirrors[0]
		for j, p := range i.Partitions {
			i.Partitions[j].Annotations = map[string]string{v1alpha1.ReplicaOfAnnotation: m.VolumeHandle().String()}
			m.Status.Replicas = append(m.Status.Replicas, v1alpha1.Replica{Name: p.Name, State: v1alpha1.ReplicaCurrent})
		}
		c.change(i, &m.Status)
		plan, err := whatif.RemoveDevice(i, "SN-A")
		if err != nil || plan.Volumes[0].Outcome != c.want || strings.Contains(fmt.Sprint(plan.Notes), "Keep the claim") == (c.want == whatif.Lost) {
			t.Errorf("%s: got %+v, %v; want %s", name, plan, err, c.want)
		}
	}
}

func TestANewClaimWithTheNameOfALostOneIsNotListed(t *testing.T) {
	i := world()
	i.Volumes[0].Status.Phase = corev1.VolumeReleased
	if plan, err := whatif.RemoveDevice(i, "SN-A"); err != nil || plan.Volumes[0].Claim != "" || len(plan.Volumes[0].Pods) > 0 {
		t.Errorf("got %+v, %v", plan, err)
	}
}
