package app_test

import (
	"encoding/json"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/app"
)

func TestTheControllerPublishesWhatItMakesOfEachClass(t *testing.T) {
	o, c := options(t, app.ModeController, ""), server.Client()
	checks := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: o.Namespace, Name: v1alpha1.ClassChecksConfigMap}}
	class := func(name, provisioner, key, value string, mountOptions ...string) *storagev1.StorageClass {
		return &storagev1.StorageClass{
			ObjectMeta: metav1.ObjectMeta{Name: name}, Provisioner: provisioner, Parameters: map[string]string{key: value}, MountOptions: mountOptions,
		}
	}
	classes := []client.Object{
		class("good", v1alpha1.DriverName, "type", "filesystem", "nfsvers=4.2"), class("misspelt", v1alpha1.DriverName, "transprot", "tcp"),
		class("mounted", v1alpha1.DriverName, "csi.storage.k8s.io/fstype", "xfs", "data=journal"), class("other", "other.example", "a", "b"),
	}
	for _, object := range append(classes, checks) {
		if err := c.Create(t.Context(), object); err != nil {
			t.Fatal(err)
		}
	}
	start(t, o, newHost(t))
	published := func(n int) func() bool {
		return func() bool {
			checks.Data = nil
			return c.Get(t.Context(), client.ObjectKeyFromObject(checks), checks) == nil && len(checks.Data) == n
		}
	}
	eventually(t, published(3))
	of := func(name string) (check v1alpha1.ClassCheck) {
		if err := json.Unmarshal([]byte(checks.Data[name]), &check); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		return check
	}
	want := v1alpha1.ClassCheck{ResourceVersion: classes[0].GetResourceVersion(), Kind: v1alpha1.KindVolume, Backend: v1alpha1.BackendKernel, Transport: v1alpha1.TransportNFS}
	if of("good") != want || !strings.Contains(of("misspelt").ParameterError, `"transprot": did you mean "transport"`) || !strings.Contains(of("mounted").MountOptionError, "data=journal") {
		t.Errorf("published %v", checks.Data)
	}
	for _, object := range classes {
		if err := c.Delete(t.Context(), object); err != nil {
			t.Fatal(err)
		}
	}
	eventually(t, published(0))
}
