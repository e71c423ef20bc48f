package explain_test

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/explain"
)

func TestBothClaimsSayThatTheSourceOfACloneWasDeleted(t *testing.T) {
	refused := func(s *explain.Snapshot) {
		pending(s, time.Minute)
		s.Claim.Spec.DataSource = &corev1.TypedLocalObjectReference{Kind: "PersistentVolumeClaim", Name: "source"}
		provisionFailed(s, "error getting handle for DataSource Type PersistentVolumeClaim by Name source: the PVC DataSource source is currently being deleted")
	}
	for name, c := range map[string]struct {
		change  func(*explain.Snapshot)
		says    string
		undoing string
	}{
		"the source": {func(s *explain.Snapshot) {
			s.Claim.DeletionTimestamp = new(ago(time.Minute))
			s.Claim.Finalizers = []string{explain.CloneFinalizer}
		}, "deleted while it is being cloned", "data"},
		"a clone without a copy": {refused, "no copy is running", "source"},
		"a clone that is being copied": {func(s *explain.Snapshot) {
			refused(s)
			s.Mirror = &v1alpha1.VolumeMirror{Spec: v1alpha1.VolumeMirrorSpec{Partition: &v1alpha1.NVMePartitionSpec{}}}
		}, "is bound when the copy is complete", "source"},
	} {
		s := well()
		c.change(s)
		verdict := explain.Explain(*s)
		next := "kubectl distort undelete -n " + s.Claim.Namespace + " " + c.undoing + " --apply"
		if !strings.Contains(verdict.Message, c.says) || verdict.Next != next {
			t.Errorf("%s: says %q and advises %q; want %q and %q", name, verdict.Message, verdict.Next, c.says, next)
		}
	}
}
