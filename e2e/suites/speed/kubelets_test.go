package speed

import (
	"context"
	"fmt"
	"sync"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/lab"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/suite"
)

const leasePeriod = 10 * time.Second

// pauseKubelets stops the kubelets until resume is called or the test ends. An idle one takes a quarter
// of an emulated processor, which would be in every figure. The test renews their Leases meanwhile, so
// the nodes stay Ready.
func (w *world) pauseKubelets() (resume func()) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(w.t.Context()))
	var renewing sync.WaitGroup
	renewing.Go(func() { wait.UntilWithContext(ctx, w.renewLeases, leasePeriod) })
	signal := func(name string) {
		for _, node := range layout.Nodes() {
			if _, err := suite.Guest(w.t, w.lab, node.Name).Output(ctx, "pkill", name, "-x", "kubelet"); err != nil {
				w.t.Errorf("pkill %s of the kubelet of %s: %v", name, node.Name, err)
			}
		}
	}
	resume = sync.OnceFunc(func() {
		signal("-CONT")
		cancel()
		renewing.Wait()
	})
	w.t.Cleanup(resume)
	// A kubelet that was just resumed reports its node as not Ready for a moment.
	suite.Must(w.t, w.Eventually(w.t.Context(), "the kubelets are stopped on Ready nodes", func(ctx context.Context) (string, error) {
		signal("-STOP")
		nodes := &corev1.NodeList{}
		if err := w.Client().List(ctx, nodes); err != nil {
			return "", err
		}
		for _, node := range nodes.Items {
			if !lab.NodeReady(node) {
				signal("-CONT")
				return node.Name + " is not Ready", nil
			}
		}
		return "", nil
	}))
	return resume
}

func (w *world) renewLeases(ctx context.Context) {
	patch := fmt.Appendf(nil, `{"spec":{"renewTime":%q}}`, time.Now().Format(metav1.RFC3339Micro))
	for _, node := range layout.Nodes() {
		lease := &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Namespace: corev1.NamespaceNodeLease, Name: node.Name}}
		if err := w.Client().Patch(ctx, lease, client.RawPatch(types.MergePatchType, patch)); err != nil && ctx.Err() == nil {
			w.t.Errorf("renew the Lease of %s: %v", node.Name, err)
		}
	}
}
