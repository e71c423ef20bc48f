// Command consumer uses the module api from outside the repository (hack/rehearse).
package main

import (
	"fmt"

	"k8s.io/apimachinery/pkg/runtime"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func main() {
	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		panic(err)
	}
	fmt.Println(scheme.ObjectKinds(&v1alpha1.NVMePartition{}))
}
