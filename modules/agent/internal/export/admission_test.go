package export_test

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/agent/internal/agenttest"
	"github.com/distort-io/distort/modules/agent/internal/export"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestAdmission(t *testing.T) {
	node := agenttest.NewNode("storage-0", "S1", 1<<30)
	shared := func(p *v1alpha1.NVMePartition) { p.Spec.AccessMode = v1alpha1.ReadWriteMany }
	copied := func(p *v1alpha1.NVMePartition) { p.Spec.AccessMode = v1alpha1.ReadOnlyMany }
	recovered := func(p *v1alpha1.NVMePartition) {
		copied(p)
		now := metav1.NewTime(time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC))
		p.Status.Filesystem = &v1alpha1.FilesystemStatus{Type: v1alpha1.Ext4, FormattedAt: &now, RecoveredAt: &now}
	}
	rawCopy := func(p *v1alpha1.NVMePartition) {
		copied(p)
		p.Spec.AccessType, p.Spec.Filesystem = v1alpha1.AccessBlock, ""
	}
	only := func(a *v1alpha1.NVMeVolumeAttachment) { a.Name = identity.AttachmentName(string(a.Spec.VolumeRef.UID)) }
	ofHolder := func(a *v1alpha1.NVMeVolumeAttachment) {
		only(a)
		metav1.SetMetaDataAnnotation(&a.ObjectMeta, v1alpha1.ReplicaOfAnnotation, v1alpha1.HandleOf(&v1alpha1.VolumeMirror{
			ObjectMeta: metav1.ObjectMeta{Name: "pvc-1", UID: "00000000-0000-4000-8000-000000000001"},
		}).String())
	}
	for name, c := range map[string]struct {
		partition  func(*v1alpha1.NVMePartition)
		attachment func(*v1alpha1.NVMeVolumeAttachment)
		want       bool
	}{
		"first reader of a copy": {partition: copied, want: true},
		"another reader before its journal is replayed": {partition: copied, attachment: func(a *v1alpha1.NVMeVolumeAttachment) {
			a.Name = identity.SharedAttachmentName(string(a.Spec.VolumeRef.UID), a.Spec.NodeID)
		}},
		"reader of a recovered copy":                 {partition: recovered, want: true},
		"first reader, after it has replayed it":     {partition: recovered, attachment: only, want: true},
		"reader of a raw copy, which has no journal": {partition: rawCopy, want: true},
		"single writer":                              {want: true},
		"shared":                                     {partition: shared, want: true},
		"shared, with a single writer's name":        {partition: shared, attachment: only},
		"shared, and a replica":                      {partition: shared, attachment: ofHolder, want: true},
		"another name":                               {attachment: func(a *v1alpha1.NVMeVolumeAttachment) { a.Name = "mine" }},
		"another namespace":                          {attachment: func(a *v1alpha1.NVMeVolumeAttachment) { a.Namespace = "default" }},
		"another volume's UID":                       {attachment: func(a *v1alpha1.NVMeVolumeAttachment) { a.Spec.VolumeRef.UID = "x" }},
		"another kind":                               {attachment: func(a *v1alpha1.NVMeVolumeAttachment) { a.Spec.VolumeRef.Kind = v1alpha1.KindVolume }},
		"another node's NQN":                         {attachment: func(a *v1alpha1.NVMeVolumeAttachment) { a.Spec.HostNQN = identity.HostNQN("x") }},
		"no finalizer":                               {attachment: func(a *v1alpha1.NVMeVolumeAttachment) { a.Finalizers = nil }},
		"being deleted": {attachment: func(a *v1alpha1.NVMeVolumeAttachment) {
			now := metav1.NewTime(time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC))
			a.DeletionTimestamp = &now
		}},
	} {
		t.Run(name, func(t *testing.T) {
			p := node.Partition("pvc-1", volumeSize)
			if c.partition != nil {
				c.partition(p)
			}
			a := node.Attachment(p, "consumer-0")
			if c.attachment != nil {
				c.attachment(a)
			}
			if got := export.Admitted(p, a); got != c.want {
				t.Errorf("admitted = %v, want %v (%s)", got, c.want, export.Inadmissible(p, a))
			}
			hosts, _ := export.Hosts(p, []v1alpha1.NVMeVolumeAttachment{*a, *a})
			if (len(hosts) == 1) != c.want {
				t.Errorf("hosts = %v", hosts)
			}
		})
	}
}
