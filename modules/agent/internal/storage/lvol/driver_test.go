package lvol_test

import (
	"testing"

	"github.com/distort-io/distort/modules/agent/internal/agenttest"
	"github.com/distort-io/distort/modules/agent/internal/storage/storagetest"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestDriverConforms(t *testing.T) {
	storagetest.Run(t, func(t *testing.T) storagetest.Env {
		node := agenttest.NewSPDKNode(t, "storage-0", "S1", 1<<30)
		t.Cleanup(func() {
			if collisions := node.Close(); len(collisions) > 0 {
				t.Errorf("changes of one object in flight together: %v", collisions)
			}
		})
		e := storagetest.OnDrive(t, node)
		e.Attributes.RateLimits = v1alpha1.RateLimits{ReadWriteIOPS: 2000, WriteMiBps: 10}
		return e
	})
}
