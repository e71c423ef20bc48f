package volumes

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
)

func TestOnlyACopyThatNoClaimHasHadIsAbandoned(t *testing.T) {
	const uid = "00000000-0000-4000-8000-000000000001"
	type mirror = v1alpha1.VolumeMirror
	pv := &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: "static"}}
	pv.Spec.CSI = &corev1.CSIPersistentVolumeSource{VolumeHandle: "mirror::retained:" + uid}
	s := NewSweeper(&store.Store{Live: fake.NewFakeClient(pv, &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "waits"}})})
	for name, change := range map[string]func(*mirror){
		"abandoned":                 func(*mirror) {},
		"no copy":                   func(m *mirror) { m.Spec.Seed = nil },
		"its claim waits":           func(m *mirror) { m.Annotations[v1alpha1.RequestedByAnnotation] = "shop/waits" },
		"its claim is unknown":      func(m *mirror) { m.Annotations = nil },
		"it was bound":              func(m *mirror) { m.Annotations[v1alpha1.BindingAnnotation] = `{"c":"shop/gone"}` },
		"it has a PersistentVolume": func(m *mirror) { m.Name = "retained" },
		"it was restored":           func(m *mirror) { m.UID, m.Annotations[v1alpha1.HandleAnnotation] = "new", "mirror::copy:"+uid },
	} {
		m := &mirror{ObjectMeta: metav1.ObjectMeta{Name: "copy", UID: uid, Annotations: map[string]string{v1alpha1.RequestedByAnnotation: "shop/gone"}}}
		m.Spec.Seed = &v1alpha1.MirrorSeed{}
		change(m)
		if got, err := s.isAbandoned(t.Context(), m); err != nil || got != (name == "abandoned") {
			t.Errorf("%s: %t, %v", name, got, err)
		}
	}
}
