// Package objectstest has an API server in memory with the indexes of the agent's cache.
package objectstest

import (
	"errors"
	"testing"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clienttesting "k8s.io/client-go/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Builder begins a fake client that has objects.Indexes.
func Builder(scheme *runtime.Scheme) *fake.ClientBuilder {
	// Without managedFields, which nobody here reads and which take much of the time.
	b := fake.NewClientBuilder().WithScheme(scheme).WithObjectTracker(clienttesting.NewObjectTracker(scheme, nil))
	for _, index := range objects.Indexes() {
		b = b.WithIndex(index.Object, index.Field, index.Keys)
	}
	return b
}

// NewAPI returns an API server in memory with these objects.
func NewAPI(t testing.TB, initial ...client.Object) client.Client {
	t.Helper()
	scheme := runtime.NewScheme()
	if err := errors.Join(v1alpha1.AddToScheme(scheme), coordinationv1.AddToScheme(scheme), corev1.AddToScheme(scheme)); err != nil {
		t.Fatal(err)
	}
	return Builder(scheme).
		WithStatusSubresource(&v1alpha1.NVMePartition{}, &v1alpha1.NVMeVolumeAttachment{}, &v1alpha1.NVMeDevice{}, &v1alpha1.RDMAStorageNode{},
			&v1alpha1.Volume{}, &v1alpha1.Snapshot{}, &v1alpha1.StorageNode{}).
		WithObjects(initial...).Build()
}
