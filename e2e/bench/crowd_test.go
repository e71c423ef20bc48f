package bench

import (
	"context"
	"fmt"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/e2e/internal/measure/programs"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// crowd is the memory of an agent in bytes, before and after other nodes got so many volumes.
type crowd struct {
	Others        int
	Alone, Beside int64
}

func (c *crowd) paragraph() string {
	return fmt.Sprintf(`A separate run checks whether an agent needs memory for the volumes of other nodes. An agent with %d volumes
takes %s alone, and %s after %d volumes have been created on other nodes.
`, volumesPerDrive, mib(c.Alone), mib(c.Beside), c.Others)
}

func (c *crowd) measure(t *testing.T) {
	b := start(t, 2, nil)
	b.fill(volumesPerDrive)
	b.settle(5 * time.Second)
	c.Alone = b.system.Usage(programs.Agent).RSS
	var own v1alpha1.NVMePartitionList
	must(t, b.system.API.List(t.Context(), &own))
	_, err := run(t.Context(), 64, b.more(c.Others), call{create, func(ctx context.Context, name string) error {
		p := &v1alpha1.NVMePartition{ObjectMeta: metav1.ObjectMeta{Namespace: programs.Namespace, Name: name}, Spec: *own.Items[0].Spec.DeepCopy()}
		p.Spec.NodeName = "node-of-" + name[:len(name)-2] // a hundred each
		return b.system.API.Create(ctx, p)
	}})
	must(t, err)
	c.Beside = b.system.Usage(programs.Agent).RSS
}
