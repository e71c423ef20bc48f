package plan_test

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/mirrortest"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

// overAttached returns a new mirror for two replicas, over a volume that is attached.
func overAttached() *mirrortest.Fixture {
	p := mirrortest.New()
	p.Export(p.Mirror.Name, "a")
	v := p.Partition(p.Mirror.Name)
	v.Namespace = mirrortest.Namespace
	v.UID = "00000000-0000-4000-8000-000000000002"
	delete(v.Annotations, v1alpha1.ReplicaOfAnnotation)
	p.Mirror.Spec.Origin = v1alpha1.HandleOf(v).String()
	p.Mirror.Status = v1alpha1.VolumeMirrorStatus{}
	a := &v1alpha1.NVMeVolumeAttachment{Spec: v1alpha1.NVMeVolumeAttachmentSpec{NodeID: "pod", AttachmentID: "first"}}
	a.Status.ObservedAttachmentID = "first"
	a.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionAccessReady, Status: metav1.ConditionTrue}}
	p.With(p.Mirror.Name, func(f *view.Facts) { f.Attachment = a })
	return p
}

func annotateOrigin(p *mirrortest.Fixture) {
	p.Partition(p.Mirror.Name).Annotations[v1alpha1.ReplicaOfAnnotation] = p.Mirror.Spec.Origin
}

func TestTakeOverKeepsTheAttachmentAndCopiesOnlyThroughTheMirror(t *testing.T) {
	p := overAttached()
	p.Expect(t, "a=Current, held by pod, Degraded")
	if len(p.Changes()) > 0 || p.Mirror.Status.Holder.ID != "first" {
		t.Fatalf("%d objects are changed for holder %+v", len(p.Changes()), p.Mirror.Status.Holder)
	}
	annotateOrigin(p)
	p.Expect(t, "a=Current, Stale, held by pod, Degraded")
	direct := p.Volume.Facts[p.Mirror.Name]
	p.Export(p.Mirror.Status.Replicas[1].Name, "b")
	p.Decide()
	a := direct.Attachment.DeepCopy()
	a.Spec.AttachmentID = p.Mirror.Status.Replicas[1].AttachmentID
	a.Status.ObservedAttachmentID = p.Mirror.Status.Replicas[1].AttachmentID
	p.With(p.Mirror.Status.Replicas[1].Name, func(f *view.Facts) { f.Attachment = a })
	p.Expect(t, "a=Current, b=Stale, held by pod, Degraded")
	p.Mirror.Status.Open = true
	p.Expect(t, "a=Current, b=Syncing, held by pod, Rebuilding")
}

func TestTakeOverWaits(t *testing.T) {
	for name, hinder := range map[string]func(*mirrortest.Fixture){
		"for a node that can mirror": func(p *mirrortest.Fixture) { p.Cluster.Rebuilder = mirrortest.NoRebuilder },
		"for a fence": func(p *mirrortest.Fixture) {
			p.Volume.Facts[p.Mirror.Name].Attachment.DeletionTimestamp = &metav1.Time{Time: mirrortest.Start}
		},
		"with many readers":               func(p *mirrortest.Fixture) { p.Partition(p.Mirror.Name).Spec.AccessMode = v1alpha1.ReadOnlyMany },
		"with a replica of a lost mirror": annotateOrigin,
	} {
		t.Run(name, func(t *testing.T) {
			p := overAttached()
			hinder(p)
			p.Expect(t, "")
			p.ExpectMigrating(t, v1alpha1.ReasonMigrationWaiting)
			if len(p.Changes()) > 0 {
				t.Error("objects are changed")
			}
		})
	}
}

func TestWhatHappensToTheOriginDuringATakeOver(t *testing.T) {
	p := overAttached()
	a := p.Volume.Facts[p.Mirror.Name].Attachment
	a.Status.Filesystem = &v1alpha1.FilesystemStatus{}
	p.Decide()
	a.Status.Filesystem.FormattedAt = &metav1.Time{Time: mirrortest.Start}
	a.DeletionTimestamp = &metav1.Time{Time: mirrortest.Start}
	p.Decide()
	if p.Mirror.Status.Filesystem.FormattedAt == nil || !p.Mirror.Status.Holder.Releasing {
		t.Errorf("after a format and a detachment it has %+v and %+v", p.Mirror.Status.Filesystem, p.Mirror.Status.Holder)
	}
	p.With(p.Mirror.Name, func(f *view.Facts) { f.Attachment = nil })
	p.Expect(t, "a=Current, Degraded")
	v := p.Partition(p.Mirror.Name)
	v.DeletionTimestamp = a.DeletionTimestamp
	v.Annotations = nil
	if !p.Volume.Superfluous() {
		t.Error("the mirror outlives its volume")
	}
}
