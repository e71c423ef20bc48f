package volume_test

import (
	"context"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/handler"

	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt"
	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// stillZeroing is a drive on which every change runs out of time while on is set.
type stillZeroing struct {
	gpt.Partitioner
	on bool
}

var errZeroing = &drive.ZeroingError{Serial: scenario.Serial, Left: 48 * scenario.MiB}

func (s *stillZeroing) Create(ctx context.Context, d inventory.Drive, spec drive.Spec) (drive.Volume, error) {
	if s.on {
		return drive.Volume{}, errZeroing
	}
	return s.Partitioner.Create(ctx, d, spec)
}

func (s *stillZeroing) Grow(ctx context.Context, d inventory.Drive, spec drive.Spec, kept func(context.Context) ([]drive.Spec, error)) (drive.Volume, error) {
	if s.on {
		return drive.Volume{}, errZeroing
	}
	return s.Partitioner.Grow(ctx, d, spec, kept)
}

func (s *stillZeroing) Delete(ctx context.Context, d inventory.Drive, uuid string) error {
	if s.on {
		return errZeroing
	}
	return s.Partitioner.Delete(ctx, d, uuid)
}

func TestZeroingShowsItsProgressAndYieldsToOtherWork(t *testing.T) {
	w := scenario.NewWorld(t)
	p := w.Node.Partition("pvc-1", scenario.VolumeSize)
	a := w.Boot()
	slow := &stillZeroing{Partitioner: a.Manager}
	a.Drivers[backend.GPT] = gpt.NewDriver(a.Client, w.Node, slow)
	for _, step := range []struct {
		ask       func()
		condition string
	}{
		{func() { w.Create(p) }, v1alpha1.ConditionProvisioned},
		{func() {
			p.Spec.Size *= 2
			if err := w.API.Update(t.Context(), p); err != nil {
				t.Fatal(err)
			}
		}, v1alpha1.ConditionResized},
		{func() { w.Delete(p) }, v1alpha1.ConditionProvisioned},
	} {
		step.ask()
		slow.on = true
		result, err := a.ReconcilePartition(p)
		if err != nil || result.RequeueAfter == 0 || result.Priority == nil || *result.Priority != handler.LowPriority {
			t.Errorf("result %+v, %v; want another turn after all other work", result, err)
		}
		if w.Reload(p); scenario.Condition(p.Status.Conditions, step.condition) != "False/Zeroing" || !strings.Contains(scenario.Message(p.Status.Conditions, step.condition), "48 MiB left") {
			t.Errorf("%s does not show the progress: %+v", step.condition, p.Status.Conditions)
		}
		slow.on = false
		a.MustSettle()
		w.Reload(p)
	}
	for _, event := range a.Events() {
		if strings.HasPrefix(event, "Warning") {
			t.Errorf("zeroing is no fault: %s", event)
		}
	}
	if w.Reload(p) {
		t.Error("the partition is still there")
	}
}
