package binding_test

import (
	"reflect"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/binding"
	"github.com/distort-io/distort/modules/manager/internal/kube/network"
)

func TestALabelKeepsWhatAPersistentVolumeHad(t *testing.T) {
	v := &v1alpha1.NVMePartition{
		ObjectMeta: metav1.ObjectMeta{Namespace: "n", Name: "pvc-first", UID: "11111111-1111-4111-8111-111111111111", Annotations: map[string]string{v1alpha1.RequestedByAnnotation: "shop/data"}},
		Spec:       v1alpha1.NVMePartitionSpec{AccessMode: v1alpha1.ReadWriteOnce, AccessType: v1alpha1.AccessBlock},
	}
	plain := &corev1.PersistentVolume{Status: corev1.PersistentVolumeStatus{Phase: corev1.VolumeBound}, Spec: corev1.PersistentVolumeSpec{
		AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}, VolumeMode: new(corev1.PersistentVolumeBlock),
		ClaimRef:               &corev1.ObjectReference{Namespace: "shop", Name: "data", UID: "first"},
		PersistentVolumeSource: corev1.PersistentVolumeSource{CSI: &corev1.CSIPersistentVolumeSource{Driver: v1alpha1.DriverName, VolumeHandle: v1alpha1.HandleOf(v).String()}},
	}}
	label := func(pv *corev1.PersistentVolume) *medium.Binding {
		record, err := binding.Transform(network.Settings{})(pv)
		if err != nil {
			t.Fatal(err)
		}
		return medium.BindingOf(&metav1.ObjectMeta{Annotations: record.(*binding.Record).Annotations(v)})
	}
	usual := plain.DeepCopy()
	usual.Spec.CSI.VolumeAttributes = map[string]string{"storage.kubernetes.io/csiProvisionerIdentity": "1"}
	if b := label(usual); b != nil {
		t.Errorf("the usual volume costs a write: %v", b)
	}
	type spec = corev1.PersistentVolumeSpec
	for name, change := range map[string]func(*spec){
		"another claim":            func(s *spec) { s.ClaimRef.Name = "other" },
		"the claim, created again": func(s *spec) { s.ClaimRef.UID = "second" },
		"two access modes":         func(s *spec) { s.AccessModes = append(s.AccessModes, corev1.ReadOnlyMany) },
		"an attributes class":      func(s *spec) { s.VolumeAttributesClassName = new("fast") },
		"mounted since":            func(s *spec) { s.VolumeMode, s.CSI.FSType = new(corev1.PersistentVolumeFilesystem), "xfs" },
		"mount options":            func(s *spec) { s.MountOptions = []string{"noatime"} },
		"timeouts":                 func(s *spec) { s.CSI.VolumeAttributes = map[string]string{"keep-alive-tmo": "3"} },
		"a passphrase":             func(s *spec) { s.CSI.NodeStageSecretRef = &corev1.SecretReference{Namespace: "shop", Name: "key"} },
	} {
		lost, recovered := plain.DeepCopy(), plain.DeepCopy()
		change(&lost.Spec)
		b := label(lost)
		if b == nil || b.Claim != "shop/"+lost.Spec.ClaimRef.Name {
			t.Fatalf("%s: the binding is %v", name, b)
		}
		recovered.Spec.ClaimRef = lost.Spec.ClaimRef
		if binding.Apply(b, recovered); !reflect.DeepEqual(recovered, lost) {
			t.Errorf("%s: recovered %v, lost %v", name, recovered, lost)
		}
	}
}
