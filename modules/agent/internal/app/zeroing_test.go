package app_test

import (
	"context"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/handler"

	"github.com/distort-io/distort/modules/agent/internal/carve"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/volume"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// stillZeroing is a drive on which every change runs out of time while slow is set.
type stillZeroing struct {
	carve.VolumeManager
	slow bool
}

var errZeroing = &carve.ZeroingError{Serial: serial, Left: 48 * mib}

func (s *stillZeroing) Create(ctx context.Context, d inventory.Drive, slice carve.Slice) (carve.Volume, error) {
	if s.slow {
		return carve.Volume{}, errZeroing
	}
	return s.VolumeManager.Create(ctx, d, slice)
}

func (s *stillZeroing) Grow(ctx context.Context, d inventory.Drive, slice carve.Slice, kept func(context.Context) ([]carve.Slice, error)) (carve.Volume, error) {
	if s.slow {
		return carve.Volume{}, errZeroing
	}
	return s.VolumeManager.Grow(ctx, d, slice, kept)
}

func (s *stillZeroing) Delete(ctx context.Context, d inventory.Drive, uuid string) error {
	if s.slow {
		return errZeroing
	}
	return s.VolumeManager.Delete(ctx, d, uuid)
}

func TestZeroingShowsItsProgressAndYieldsToOtherWork(t *testing.T) {
	w := newWorld(t)
	p := w.node.Partition("pvc-1", sliceSize)
	a := w.boot()
	drive := &stillZeroing{VolumeManager: a.Manager}
	a.Locators[v1alpha1.BackendKernel] = volume.NewLocator(w.node, drive)
	for _, step := range []struct {
		ask       func()
		condition string
	}{
		{func() { w.create(p) }, v1alpha1.ConditionProvisioned},
		{func() {
			p.Spec.Size *= 2
			if err := w.api.Update(t.Context(), p); err != nil {
				t.Fatal(err)
			}
		}, v1alpha1.ConditionResized},
		{func() { w.delete(p) }, v1alpha1.ConditionProvisioned},
	} {
		step.ask()
		drive.slow = true
		result, err := a.reconcilePartition(p)
		if err != nil || result.RequeueAfter == 0 || result.Priority == nil || *result.Priority != handler.LowPriority {
			t.Errorf("result %+v, %v; want another turn after all other work", result, err)
		}
		if w.reload(p); condition(p.Status.Conditions, step.condition) != "False/Zeroing" || !strings.Contains(message(p.Status.Conditions, step.condition), "48 MiB left") {
			t.Errorf("%s does not show the progress: %+v", step.condition, p.Status.Conditions)
		}
		drive.slow = false
		a.mustSettle()
		w.reload(p)
	}
	for _, event := range a.events() {
		if strings.HasPrefix(event, "Warning") {
			t.Errorf("zeroing is no fault: %s", event)
		}
	}
	if w.reload(p) {
		t.Error("the partition is still there")
	}
}
