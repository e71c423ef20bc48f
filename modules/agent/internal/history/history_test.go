package history_test

import (
	"errors"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/agent/internal/history"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestARestartedAgentRecognizesOlderObjects(t *testing.T) {
	dir := t.TempDir()
	open := func() *history.History {
		h, err := history.Open(dir)
		if err != nil {
			t.Fatal(err)
		}
		return h
	}
	old := &v1alpha1.NVMePartition{ObjectMeta: metav1.ObjectMeta{UID: "volume"}}
	latest, since := old.DeepCopy(), time.Unix(100, 0)
	v1alpha1.SetTimeIn(latest, v1alpha1.AheadSinceAnnotation, since)
	attachment := func(id string) *v1alpha1.NVMeVolumeAttachment {
		return &v1alpha1.NVMeVolumeAttachment{Spec: v1alpha1.NVMeVolumeAttachmentSpec{VolumeRef: old.GetReference(), AttachmentID: id}}
	}
	if err := errors.Join(open().End(attachment("1")), open().Follow(latest), open().End(attachment("2")), open().Follow(old)); err != nil {
		t.Fatal(err)
	}
	for id, want := range map[string]bool{"1": true, "2": true, "3": false} {
		if got := open().Ended(attachment(id)); got != want {
			t.Errorf("attachment %s has ended: %v", id, got)
		}
	}
	marked := old.DeepCopy()
	v1alpha1.SetTimeIn(marked, v1alpha1.RolledBackAnnotation, since)
	for v, want := range map[*v1alpha1.NVMePartition]bool{old: true, latest: false, marked: false} {
		if known, got := open().RolledBack(v); got != want || !known.Equal(since) {
			t.Errorf("with %v: %v, %v", v.Annotations, known, got)
		}
	}
	if err := open().Forget(old.UID); err != nil || open().Ended(attachment("1")) {
		t.Errorf("the volume is not forgotten: %v", err)
	}
}
