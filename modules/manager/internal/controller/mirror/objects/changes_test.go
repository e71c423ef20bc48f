package objects_test

import (
	"fmt"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/mirrortest"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/objects"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

func TestChanges(t *testing.T) {
	type fixture = mirrortest.Fixture
	verbs := map[objects.Action]string{
		objects.Create: "create", objects.Destroy: "destroy", objects.Patch: "patch", objects.PatchStatus: "patch status", objects.RemoveFinalizer: "release",
	}
	started := &metav1.Time{Time: mirrortest.Start}
	for name, c := range map[string]struct {
		change func(*fixture)
		want   string
	}{
		"the objects follow already": {func(*fixture) {}, ""},
		"a replica was added":        {func(f *fixture) { f.Add("b", v1alpha1.ReplicaCurrent) }, "create NVMePartition"},
		"a replica was removed": {
			func(f *fixture) { f.SetState("a", v1alpha1.ReplicaRemoving) }, "destroy NVMeVolumeAttachment, destroy NVMePartition",
		},
		"a replica that had an object is not created again": {
			func(f *fixture) { f.With("a", func(facts *view.Facts) { facts.Object = nil }) }, "",
		},
		"an attachment is missing": {
			func(f *fixture) { f.With("a", func(facts *view.Facts) { facts.Attachment = nil }) }, "create NVMeVolumeAttachment",
		},
		"the old attachment ends before the next is created": {
			func(f *fixture) { f.Replica("a").Status.AttachmentID = "next" }, "destroy NVMeVolumeAttachment",
		},
		"the volume was expanded": {func(f *fixture) { f.Mirror.SetSize(2 * mirrortest.Size) }, "patch NVMePartition"},
		"a format has only begun": {func(f *fixture) { f.Mirror.Status.Filesystem = &v1alpha1.FilesystemStatus{} }, ""},
		"a format has ended": {
			func(f *fixture) { f.Mirror.Status.Filesystem = &v1alpha1.FilesystemStatus{FormattedAt: started} }, "patch status NVMePartition",
		},
		"a deleted volume has no replica left": {func(f *fixture) {
			f.Mirror.Finalizers = []string{v1alpha1.SliceFinalizer}
			f.Mirror.DeletionTimestamp = started
			f.Mirror.Status.Replicas = nil
		}, "release VolumeMirror"},
	} {
		f := mirrortest.New(v1alpha1.ReplicaCurrent)
		f.Mirror.Spec.Replicas = 1
		f.Publish()
		c.change(f)
		var got []string
		for _, change := range f.Changes() {
			kind := strings.TrimPrefix(fmt.Sprintf("%T", change.Object), "*v1alpha1.")
			got = append(got, verbs[change.Action]+" "+kind)
		}
		if text := strings.Join(got, ", "); text != c.want {
			t.Errorf("%s: got %q, want %q", name, text, c.want)
		}
	}
}
