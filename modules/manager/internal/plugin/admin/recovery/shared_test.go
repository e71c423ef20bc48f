package recovery_test

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/plugin/admin/recovery"
)

func TestAFilesystemForSeveralNodesGetsASharedHandle(t *testing.T) {
	plain := handle.Handle{Kind: handle.NVMePartition, Namespace: namespace, Name: "x", UID: string(uid("x"))}.String()
	many := []v1alpha1.AccessMode{v1alpha1.ReadWriteMany}
	claim := &corev1.PersistentVolumeClaim{
		ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "db"},
		Spec:       corev1.PersistentVolumeClaimSpec{AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteMany}},
	}
	ofServer := &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: "nfs-x"}}
	ofServer.Spec.CSI = &corev1.CSIPersistentVolumeSource{Driver: v1alpha1.DriverName, VolumeHandle: plain, VolumeAttributes: map[string]string{v1alpha1.NFSServerLabel: "true"}}
	for name, c := range map[string]struct {
		binding *medium.Binding
		objects []client.Object
		want    string
	}{
		"it was not shared":           {want: plain},
		"its label says so":           {binding: &medium.Binding{Claim: "shop/db", AccessModes: many}, want: "shared-" + plain},
		"its claim asks for it":       {objects: []client.Object{claim}, want: "shared-" + plain},
		"only its server's PV exists": {objects: []client.Object{claim, ofServer}, want: "shared-" + plain},
		"it was a raw block device":   {binding: &medium.Binding{Claim: "shop/db", AccessModes: many, VolumeMode: "Block"}, want: plain},
	} {
		t.Run(name, func(t *testing.T) {
			o := thin("x", "db", 1)
			label, _ := medium.ParseLabel(o.Label, o.Name)
			label.Binding = c.binding
			o.Label = label.String()
			item := find(t, newAPI(t, append(c.objects, drive("a", o))...), recovery.Options{}).Items[0]
			if got := recovery.PersistentVolumeOf(item).Spec.CSI.VolumeHandle; got != c.want {
				t.Errorf("the handle is %s, want %s", got, c.want)
			}
		})
	}
}
