package kubectl_test

import (
	"encoding/json"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/preflight"
)

// A claim that binds late has no event before it has a pod.
func TestPreflightAndExplainNameAMisspeltParameter(t *testing.T) {
	const mistake = `unknown parameter "transprot"`
	ns := namespaceOf(t)
	class := &storagev1.StorageClass{
		ObjectMeta: metav1.ObjectMeta{Name: "late"}, Provisioner: v1alpha1.DriverName, VolumeBindingMode: new(storagev1.VolumeBindingWaitForFirstConsumer),
	}
	create(t, class, &corev1.PersistentVolumeClaim{
		ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "data"},
		Spec: corev1.PersistentVolumeClaimSpec{
			StorageClassName: &class.Name, AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			Resources: corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")}},
		},
		Status: corev1.PersistentVolumeClaimStatus{Phase: corev1.ClaimPending},
	})
	check, err := json.Marshal(v1alpha1.ClassCheck{ResourceVersion: class.ResourceVersion, ParameterError: mistake})
	if err != nil {
		t.Fatal(err)
	}
	create(t, &corev1.ConfigMap{
		ObjectMeta: metav1.ObjectMeta{Namespace: driverNamespace, Name: v1alpha1.ClassChecksConfigMap},
		// The second is of an earlier class of that name.
		Data: map[string]string{"late": string(check), "distort-tcp": string(check)},
	})
	term := open(t, server.viewer)
	term.run(t, "explain", "data", "-n", ns).ended(t, 1, "StorageClass late", mistake)
	term.run(t, "preflight").ended(t, 1, "storageclass/late", mistake, "→ parameters cannot be edited")

	var report preflight.Report
	term.run(t, "preflight", "-o", "json").decode(t, &report)
	if !slices.ContainsFunc(report.Findings, func(f preflight.Finding) bool {
		return f.Object == "storageclass/distort-tcp" && f.Result == preflight.Warning
	}) {
		t.Errorf("an outdated check counts: %+v", report)
	}
}

func TestPreflightNeedsTheNodes(t *testing.T) {
	open(t, server.clerk).run(t, "preflight").ended(t, 2, "read the cluster", "forbidden")
}
