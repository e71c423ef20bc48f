// Package spdk tests agent and chart with a real nvmf_tgt on the lab's drives.
package spdk

import (
	"context"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/install"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const (
	storage = "storage"
	// target is the name that nvmf_tgt gives its process.
	target = "reactor_0"
)

// Values of the chart. Polling would take the guest's only processor, so it is left to the
// managed target, which needs a second one anyway.
var (
	external = []string{"spdk.mode=external", "spdk.interruptMode=true"}
	managed  = []string{"spdk.mode=managed"}
)

func needSPDK(t *testing.T) *world.World {
	t.Helper()
	w := world.Open(t, "e2e-spdk")
	state, err := w.Lab.State()
	w.Must(err)
	if !prepare.HasSPDK(state.Artifacts) {
		t.Skip("the lab has no SPDK target: name a built one in SPDK_DIR")
	}
	return w
}

// open installs the chart with these values, and waits for the target.
func open(t *testing.T, values ...string) *world.World {
	t.Helper()
	w := needSPDK(t)
	w.Must(w.Lab.ServeSnapshots(t.Context()))
	suite.Upgrade(t, w.Lab, install.Chart{Values: append([]string{"snapshots.enabled=true"}, values...)})
	w.Must(flow.Eventually(t.Context(), "SPDK is ready", world.Patience, func(ctx context.Context) (string, error) {
		node := &v1alpha1.RDMAStorageNode{}
		if err := w.Client().Get(ctx, client.ObjectKey{Name: storage}, node); err != nil {
			return "", err
		}
		if !meta.IsStatusConditionTrue(node.Status.Conditions, v1alpha1.ConditionSPDKReady) {
			return flow.Conditions(node.Status.Conditions), nil
		}
		t.Log(meta.FindStatusCondition(node.Status.Conditions, v1alpha1.ConditionSPDKReady).Message)
		return "", nil
	}))
	return w
}

// leave goes back to the lab's own installation, in which no target runs.
func leave(w *world.World) {
	w.T.Helper()
	if w.T.Failed() {
		return
	}
	suite.Upgrade(w.T, w.Lab, install.Chart{})
	w.Until("the target has ended", storage, "pgrep -x "+target+" || true", "")
}
