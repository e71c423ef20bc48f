package flow

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Import makes a VolumeImport, waits until its dataset is adopted, and makes a
// PersistentVolume and a claim of its name for it. What it returns takes all three away.
func (f *Flow) Import(ctx context.Context, name string, spec v1alpha1.VolumeImportSpec) (release func(context.Context) error, err error) {
	i := &v1alpha1.VolumeImport{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: spec}
	if err := f.client.Create(ctx, i); err != nil {
		return nil, fmt.Errorf("make VolumeImport %s: %w", name, err)
	}
	err = f.Eventually(ctx, "VolumeImport "+name+" is adopted", func(ctx context.Context) (string, error) {
		if err := f.client.Get(ctx, client.ObjectKeyFromObject(i), i); err != nil || meta.IsStatusConditionTrue(i.Status.Conditions, v1alpha1.ConditionAdopted) {
			return "", err
		}
		return "conditions: " + Conditions(i.Status.Conditions), nil
	})
	if err != nil {
		return nil, err
	}
	size, mode := resource.NewQuantity(i.Status.Capacity, resource.BinarySI), corev1.PersistentVolumeAccessMode(i.Spec.AccessMode)
	volume := &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: corev1.PersistentVolumeSpec{
		Capacity:    corev1.ResourceList{corev1.ResourceStorage: *size},
		AccessModes: []corev1.PersistentVolumeAccessMode{mode},
		ClaimRef:    &corev1.ObjectReference{Namespace: f.Namespace, Name: name},
		PersistentVolumeSource: corev1.PersistentVolumeSource{CSI: &corev1.CSIPersistentVolumeSource{
			Driver: v1alpha1.DriverName, VolumeHandle: i.Status.VolumeHandle, FSType: string(spec.FSType),
		}},
	}}
	if err := f.client.Create(ctx, volume); err != nil {
		return nil, fmt.Errorf("make PersistentVolume %s: %w", name, err)
	}
	return func(ctx context.Context) error {
		claim := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: f.Namespace, Name: name}}
		for _, o := range []client.Object{claim, volume, i} {
			if err := f.deleteAndWait(ctx, o); err != nil {
				return err
			}
		}
		return nil
	}, f.CreateClaim(ctx, Claim{Name: name, Size: size.String(), AccessMode: mode})
}
