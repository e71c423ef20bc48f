package world

import (
	"context"

	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// ChangeLimits gives the claims a new VolumeAttributesClass, which lasts until the test ends.
func (w *World) ChangeLimits(name string, parameters map[string]string, volumes ...*Volume) {
	w.T.Helper()
	class := &storagev1.VolumeAttributesClass{ObjectMeta: metav1.ObjectMeta{Name: name}, DriverName: v1alpha1.DriverName, Parameters: parameters}
	w.Must(w.Client().Create(w.T.Context(), class))
	w.T.Cleanup(func() { w.Must(w.Client().Delete(context.WithoutCancel(w.T.Context()), class)) })
	for _, v := range volumes {
		w.Kubectl("patch", "pvc", "-n", w.Namespace, v.Claim, "-p", `{"spec":{"volumeAttributesClassName":"`+name+`"}}`)
	}
}
