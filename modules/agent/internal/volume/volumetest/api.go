package volumetest

import (
	"k8s.io/apimachinery/pkg/runtime"
	clienttesting "k8s.io/client-go/testing"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/distort-io/distort/modules/agent/internal/volume"
)

// API begins an API server in memory that has the indexes of the agent's cache.
func API(scheme *runtime.Scheme) *fake.ClientBuilder {
	// Without managedFields, which nobody here reads and which take much of the time.
	b := fake.NewClientBuilder().WithScheme(scheme).WithObjectTracker(clienttesting.NewObjectTracker(scheme, nil))
	for _, index := range volume.Indexes() {
		b = b.WithIndex(index.Object, index.Field, index.Keys)
	}
	return b
}
