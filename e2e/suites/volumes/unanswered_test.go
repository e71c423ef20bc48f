package volumes

import (
	"context"
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/driver"
)

// A storage node that answers nothing, and breaks no connection, holds up the pod that
// writes to it, and no call of the driver.
func unanswered(t *testing.T, l *lab.Lab, f *flow.Flow) {
	const name, storage, soon = "unanswered", "storage", 10 * time.Second
	node := layout.Consumers()[0]
	host := suite.Guest(t, l, node)
	bound := provision(t, f, map[string]string{"transport": "tcp", "csi.storage.k8s.io/fstype": "ext4"}, flow.Claim{Name: name, Size: "64Mi"})
	start(t, f, flow.Pod{Name: name, Claim: name, Node: node})
	health := func() string {
		t.Helper()
		since := time.Now()
		found, err := driver.Health(t.Context(), host, node, bound.Handle)
		suite.Must(t, err)
		if took := time.Since(since); took > soon {
			t.Errorf("the driver answered after %s, want at most %s", took, soon)
		}
		if len(found) == 0 {
			return ""
		}
		return fmt.Sprint(found)
	}
	if said := health(); said != "" {
		t.Fatalf("before anything is wrong: %s", said)
	}
	suite.Must(t, l.Freeze(storage))
	t.Cleanup(func() { _ = l.Thaw(storage) })
	written := make(chan error, 1)
	go func() {
		_, err := f.WriteFile(t.Context(), name, flow.DataDir+"/file", 1)
		written <- err
	}()
	since := time.Now()
	suite.Must(t, f.Eventually(t.Context(), "the driver says what is wrong", func(context.Context) (string, error) {
		said := health()
		if said == "" {
			return "it finds nothing", nil
		}
		t.Logf("after %s: %s", time.Since(since).Round(time.Second), said)
		return "", nil
	}))
	select {
	case err := <-written:
		t.Errorf("the write has ended while nobody answered: %v", err)
	default:
	}
	suite.Must(t, l.Thaw(storage))
	suite.Must(t, <-written)
	suite.Must(t, f.WaitNode(t.Context(), storage, true))
	suite.Must(t, f.Eventually(t.Context(), "the volume is well", func(context.Context) (string, error) { return health(), nil }))
	if pod := (&corev1.Pod{}); f.Client().Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: name}, pod) != nil || pod.Status.Phase != corev1.PodRunning {
		t.Errorf("pod %s is %s", name, pod.Status.Phase)
	}
	remove(t, f, name, name)
}
