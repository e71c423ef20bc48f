package mirror

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// overAttached returns a new mirror for two replicas, over a volume that is attached.
func overAttached() *plan {
	p := given()
	p.export(p.Name, "a")
	v := p.partition(p.Name)
	v.Namespace, v.UID = "ns", "00000000-0000-4000-8000-000000000002"
	delete(v.Annotations, v1alpha1.ReplicaOfAnnotation)
	p.Spec.Origin, p.Status = v1alpha1.HandleOf(v).String(), v1alpha1.VolumeMirrorStatus{}
	a := &v1alpha1.NVMeVolumeAttachment{Spec: v1alpha1.NVMeVolumeAttachmentSpec{NodeID: "pod", AttachmentID: "first"}}
	a.Status.ObservedAttachmentID, a.Status.Conditions = "first", []metav1.Condition{{Type: v1alpha1.ConditionAccessReady, Status: metav1.ConditionTrue}}
	p.with(p.Name, func(f *facts) { f.attachment = a })
	return p
}

func (p *plan) annotateOrigin() {
	p.partition(p.Name).Annotations[v1alpha1.ReplicaOfAnnotation] = p.Spec.Origin
}

func TestTakeOverKeepsTheAttachmentAndCopiesOnlyThroughTheMirror(t *testing.T) {
	p := overAttached()
	if p.expect(t, "a=Current, held by pod, Degraded"); len(p.effects("ns")) > 0 || p.Status.Holder.ID != "first" {
		t.Fatalf("%d objects are changed for holder %+v", len(p.effects("ns")), p.Status.Holder)
	}
	p.annotateOrigin()
	p.expect(t, "a=Current, Stale, held by pod, Degraded")
	direct := p.facts[p.Name]
	p.export(p.Status.Replicas[1].Name, "b")
	p.decide()
	a := direct.attachment.DeepCopy()
	a.Spec.AttachmentID, a.Status.ObservedAttachmentID = p.Status.Replicas[1].AttachmentID, p.Status.Replicas[1].AttachmentID
	p.with(p.Status.Replicas[1].Name, func(f *facts) { f.attachment = a })
	p.expect(t, "a=Current, b=Stale, held by pod, Degraded")
	p.Status.Open = true
	p.expect(t, "a=Current, b=Syncing, held by pod, Rebuilding")
}

func TestTakeOverWaits(t *testing.T) {
	for name, hinder := range map[string]func(*plan){
		"for a node that can mirror":      func(p *plan) { p.rebuilder = func(string) *v1alpha1.MirrorHolder { return nil } },
		"for a fence":                     func(p *plan) { p.facts[p.Name].attachment.DeletionTimestamp = &metav1.Time{Time: start} },
		"with a shared volume":            func(p *plan) { p.partition(p.Name).Spec.AccessMode = v1alpha1.ReadWriteMany },
		"with a replica of a lost mirror": (*plan).annotateOrigin,
	} {
		t.Run(name, func(t *testing.T) {
			p := overAttached()
			hinder(p)
			p.expect(t, "")
			if p.expectMigrating(t, v1alpha1.ReasonMigrationWaiting); len(p.effects("ns")) > 0 {
				t.Error("objects are changed")
			}
		})
	}
}

func TestWhatHappensToTheOriginDuringATakeOver(t *testing.T) {
	p := overAttached()
	a := p.facts[p.Name].attachment
	a.Status.Filesystem = &v1alpha1.FilesystemStatus{}
	p.decide()
	a.Status.Filesystem.FormattedAt, a.DeletionTimestamp = &metav1.Time{Time: start}, &metav1.Time{Time: start}
	if p.decide(); p.Status.Filesystem.FormattedAt == nil || !p.Status.Holder.Releasing {
		t.Errorf("after a format and a detachment it has %+v and %+v", p.Status.Filesystem, p.Status.Holder)
	}
	p.with(p.Name, func(f *facts) { f.attachment = nil })
	p.expect(t, "a=Current, Degraded")
	v := p.partition(p.Name)
	if v.DeletionTimestamp, v.Annotations = a.DeletionTimestamp, nil; !p.superfluous() {
		t.Error("the mirror outlives its volume")
	}
}
