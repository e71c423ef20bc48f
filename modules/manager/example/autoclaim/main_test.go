package main

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestAvailableDrivesOfTheModelAreClaimedOnce(t *testing.T) {
	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	c := claimer{client: fake.NewClientBuilder().WithScheme(scheme).Build(), model: "fast"}
	for _, model := range []string{"fast", "slow", "fast"} {
		drive := &v1alpha1.NVMeDevice{
			ObjectMeta: metav1.ObjectMeta{Name: model}, Spec: v1alpha1.NVMeDeviceSpec{Model: model, SerialNumber: "serial-" + model},
			Status: v1alpha1.NVMeDeviceStatus{State: v1alpha1.DeviceAvailable},
		}
		if _, err := c.Reconcile(t.Context(), drive); err != nil {
			t.Fatal(err)
		}
	}
	var claims v1alpha1.NVMeDeviceClaimList
	if err := c.client.List(t.Context(), &claims); err != nil || len(claims.Items) != 1 || claims.Items[0].Spec.SerialNumber != "serial-fast" {
		t.Errorf("claims %+v, %v; want one of serial-fast", claims.Items, err)
	}
}
