package view

import (
	"encoding/json"
	"fmt"
	"runtime"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/explain"
)

// busyCluster has a pod, an attachment and a warning for each volume, all in one namespace, and a node plugin for every 50 volumes.
func busyCluster(volumes int) *cluster {
	c := newCluster()
	for i, v := range c.addVolumes(volumes) {
		source := corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: v.claim.Name}}
		pod := &corev1.Pod{ObjectMeta: named("demo", v.claim.Name), Spec: corev1.PodSpec{NodeName: "worker", Volumes: []corev1.Volume{{VolumeSource: source}}}}
		attachment := &v1alpha1.NVMeVolumeAttachment{
			ObjectMeta: named(driverNamespace, v.claim.Name),
			Spec:       v1alpha1.NVMeVolumeAttachmentSpec{VolumeRef: v.replicas[0].GetReference(), TargetNode: "a", NodeID: "worker"},
		}
		warning := &corev1.Event{ObjectMeta: named("demo", v.claim.Name), Type: corev1.EventTypeWarning, InvolvedObject: corev1.ObjectReference{UID: pod.UID}}
		c.objects = append(c.objects, pod, attachment, warning)
		if i%50 == 0 {
			plugin := &corev1.Pod{ObjectMeta: named(driverNamespace, fmt.Sprint("plugin-", i))}
			plugin.Labels = map[string]string{explain.NameLabel: explain.NameValue, explain.ComponentLabel: string(explain.CSINode)}
			c.objects = append(c.objects, plugin)
		}
	}
	return c
}

// It counts allocated memory, which unlike time does not depend on the machine.
func TestTheCostOfAVolumeDoesNotGrowWithTheCluster(t *testing.T) {
	bytesPerVolume := func(volumes int) uint64 {
		c := busyCluster(volumes)
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		c.build(t)
		runtime.ReadMemStats(&after)
		return (after.TotalAlloc - before.TotalAlloc) / uint64(volumes)
	}
	small, large := bytesPerVolume(100), bytesPerVolume(1000)
	t.Logf("a snapshot allocates %d bytes for each of 100 volumes, and %d for each of 1,000", small, large)
	if large > small*5/4 {
		t.Error("the cost of a volume grows with their number")
	}
}

func BenchmarkTenThousandVolumes(b *testing.B) {
	c := busyCluster(10_000)
	snapshot := c.build(b)
	b.Run("snapshot", func(b *testing.B) {
		for b.Loop() {
			c.build(b)
		}
	})
	b.Run("search", func(b *testing.B) {
		for b.Loop() {
			answer, err := json.Marshal(snapshot.Page(Query{Search: "data", Sort: "iops"}))
			if err != nil {
				b.Fatal(err)
			}
			b.ReportMetric(float64(len(answer)), "bytes/answer")
		}
	})
}
