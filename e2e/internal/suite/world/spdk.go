package world

import (
	"context"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/install"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const (
	// SPDKProcess is the name that nvmf_tgt gives its process.
	SPDKProcess = "reactor_0"
)

// ExternalSPDK has the chart's values for a target that does not poll, which would take the
// guest's only processor.
var ExternalSPDK = []string{"spdk.mode=external", "spdk.interruptMode=true"}

// NeedSPDK skips the test in a lab that was built without SPDK.
func (w *World) NeedSPDK() {
	w.T.Helper()
	state, err := w.Lab.State()
	w.Must(err)
	if !prepare.HasSPDK(state.Artifacts) {
		w.T.Skip("the lab has no SPDK target: name a built one in SPDK_DIR")
	}
}

// StartSPDK installs the chart with these values, and waits for the target of each storage node in use.
func (w *World) StartSPDK(values ...string) {
	w.T.Helper()
	suite.Upgrade(w.T, w.Lab, install.Chart{Values: values})
	for _, store := range w.stores {
		w.Must(w.Eventually(w.T.Context(), "SPDK is ready on "+store.Name, func(ctx context.Context) (string, error) {
			node := &v1alpha1.RDMAStorageNode{}
			if err := w.Client().Get(ctx, client.ObjectKey{Name: store.Name}, node); err != nil {
				return "", err
			}
			if !meta.IsStatusConditionTrue(node.Status.Conditions, v1alpha1.ConditionSPDKReady) {
				return flow.Conditions(node.Status.Conditions), nil
			}
			w.T.Log(meta.FindStatusCondition(node.Status.Conditions, v1alpha1.ConditionSPDKReady).Message)
			return "", nil
		}))
	}
}

// StopSPDK goes back to the lab's own installation, in which no target runs. After a failure
// it leaves everything as it is.
func (w *World) StopSPDK() {
	w.T.Helper()
	if w.T.Failed() {
		return
	}
	suite.Upgrade(w.T, w.Lab, install.Chart{})
	for _, store := range w.stores {
		w.Until("the target has ended", store.Name, "pgrep -x "+SPDKProcess+" || true", "")
	}
}
