package volumetest

import (
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/distort-io/distort/modules/agent/internal/volume"
)

// API begins an API server in memory that has the indexes of the agent's cache.
func API(scheme *runtime.Scheme) *fake.ClientBuilder {
	b := fake.NewClientBuilder().WithScheme(scheme)
	for _, index := range volume.Indexes() {
		b = b.WithIndex(index.Object, index.Field, index.Keys)
	}
	return b
}
