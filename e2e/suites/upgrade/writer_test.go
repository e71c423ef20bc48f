package upgrade

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/flow/fenceio"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
)

// logPoll is long, because an emulated kubelet reads the whole log each time.
const logPoll = 5 * time.Second

// startWriters starts one pod of each set at a time. Five at once keep an emulated node so busy
// that mkfs misses kubelet's two minutes, and the released version then begins it again.
func (w *world) startWriters(t *testing.T, sets ...set) {
	for i := range w.kinds {
		var next set
		for _, s := range sets {
			next = append(next, s[i])
		}
		together(t, next, func(ctx context.Context, v *volume) error { return w.startWriter(ctx, v, v.from, 0) })
	}
}

// startWriter starts the volume's pod, which must find all records up to acknowledged. It
// keeps one descriptor open, and its first error ends it for good.
func (w *world) startWriter(ctx context.Context, v *volume, node string, acknowledged int) error {
	path := flow.DataDir + "/records"
	if v.block {
		path = flow.DevicePath
	}
	_, err := w.StartPod(ctx, flow.Pod{
		Name: v.claim, Image: prepare.WorkloadImage, Claim: v.claim, Node: node, Block: v.block,
		Command: []string{"fenceio", "sequence", path}, CPU: "50m",
	})
	if err != nil {
		return err
	}
	now, err := w.writesOn(ctx, v)
	if err == nil && now.found < acknowledged {
		err = fmt.Errorf("the last record on %s is %d, but %d was acknowledged", node, now.found, acknowledged)
	}
	return err
}

// mustWriteOn asks one writer at a time: a busy kubelet answers none of six requests for logs in time.
func (w *world) mustWriteOn(t *testing.T, sets ...set) {
	for _, v := range slices.Concat(sets...) {
		now, err := w.writesOn(t.Context(), v)
		if err != nil {
			t.Fatalf("%s: %v", v, err)
		}
		t.Logf("%s: %d records written and read back", v, now.last-now.found)
	}
}

// progress is what a writer has said: the last record that it found, and that it wrote.
type progress struct{ found, last int }

// writesOn waits until the volume's writer has written one more record.
func (w *world) writesOn(ctx context.Context, v *volume) (progress, error) {
	before, err := w.progress(ctx, v)
	if err != nil {
		return before, err
	}
	var now progress
	err = w.Eventually(ctx, fmt.Sprintf("%s writes the record after %d", v, before.last), func(ctx context.Context) (missing string, err error) {
		select {
		case <-ctx.Done():
		case <-time.After(logPoll):
		}
		if now, err = w.progress(ctx, v); now.last <= before.last {
			missing = "it has not"
		}
		return missing, err
	})
	return now, err
}

func (w *world) progress(ctx context.Context, v *volume) (progress, error) {
	var p progress
	pod := &corev1.Pod{}
	if err := w.Client().Get(ctx, client.ObjectKey{Namespace: namespace, Name: v.claim}, pod); err != nil {
		return p, err
	}
	var log string
	// A busy kubelet may not answer in time.
	err := w.Eventually(ctx, "the writer's log is read", func(ctx context.Context) (_ string, err error) {
		if log, err = w.Log(ctx, v.claim); err != nil {
			return fmt.Sprintf("the last answer was: %v", err), nil
		}
		return "", nil
	})
	if err != nil {
		return p, err
	}
	for line := range strings.Lines(log) {
		if !strings.HasSuffix(line, "\n") {
			break // it is being written
		}
		if _, err := fmt.Sscanf(line, fenceio.Wrote, &p.last); err == nil {
			continue
		}
		if _, err := fmt.Sscanf(line, fenceio.Found, &p.found); err != nil {
			return p, fmt.Errorf("after record %d the writer said: %s", p.last, line)
		}
	}
	if pod.Status.Phase != corev1.PodRunning {
		return p, fmt.Errorf("after record %d the writer's pod is %s", p.last, pod.Status.Phase)
	}
	return p, nil
}
