package v1alpha1_test

import (
	"fmt"
	"log"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// A client of controller-runtime needs only the scheme to create this claim.
func ExampleAddToScheme() {
	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		log.Fatal(err)
	}
	claim := &v1alpha1.NVMeDeviceClaim{
		ObjectMeta: metav1.ObjectMeta{Namespace: v1alpha1.DefaultNamespace, Name: "drive-1"},
		Spec:       v1alpha1.NVMeDeviceClaimSpec{SerialNumber: "S4EVNX0R123456"},
	}
	kinds, _, err := scheme.ObjectKinds(claim)
	fmt.Println(kinds, err)
	// Output: [storage.distort.io/v1alpha1, Kind=NVMeDeviceClaim] <nil>
}

// The volumeHandle of a PersistentVolume names the object to read.
func ExampleNewSlice() {
	h, err := handle.Parse("partition:distort-system:pvc-1:11111111-1111-4111-8111-111111111111")
	if err != nil {
		log.Fatal(err)
	}
	volume := v1alpha1.NewSlice(v1alpha1.VolumeKind(h.Kind))
	fmt.Printf("%T %s/%s\n", volume, h.Namespace, h.Name)
	// Output: *v1alpha1.NVMePartition distort-system/pvc-1
}
