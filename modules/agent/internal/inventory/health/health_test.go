package health

import (
	"context"
	_ "embed"
	"errors"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// recorded is the log of a drive of QEMU 7.2, from nvme smart-log --raw-binary.
//
//go:embed testdata/qemu.log.bin
var recorded []byte

func TestCondition(t *testing.T) {
	for name, c := range map[string]struct {
		offset int
		value  byte
		want   string
	}{
		"as recorded":          {0, 0, "True " + v1alpha1.ReasonNoWarning},
		"hot":                  {0, 0b10, "False " + v1alpha1.ReasonDriveTemperature},
		"hot and little spare": {0, 0b11, "False " + v1alpha1.ReasonDriveFailing},
		"read-only":            {0, 0b1000, "False " + v1alpha1.ReasonDriveFailing},
		"worn":                 {5, 100, "True " + v1alpha1.ReasonDriveWorn},
		"a media error":        {160, 1, "True " + v1alpha1.ReasonDriveWorn},
	} {
		page := slices.Clone(recorded)
		page[c.offset] = c.value
		l, err := Parse(page)
		if got := l.Condition(); err != nil || l.Kelvin != 323 || string(got.Status)+" "+got.Reason != c.want {
			t.Errorf("%s: %+v, %v is %+v; want %s", name, l, err, got, c.want)
		}
	}
	if _, err := Parse(recorded[1:]); err == nil {
		t.Error("a short log is accepted")
	}
}

func TestADriveThatHangsIsAskedOnceAndHoldsUpNoOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var asked, changes atomic.Int32
		m := &Monitor{Changed: func() { changes.Add(1) }, Read: func(_ context.Context, d inventory.Drive) ([]byte, error) {
			if d.Serial == "works" {
				return recorded, nil
			}
			asked.Add(1)
			<-t.Context().Done()
			return nil, errors.New("timeout")
		}}
		for range 2 {
			m.Refresh(t.Context(), []inventory.Drive{{Serial: "hangs", State: inventory.StateLive}, {Serial: "works", State: inventory.StateLive}})
			synctest.Wait()
		}
		if len(m.Logs()) != 1 || asked.Load() != 1 || changes.Load() != 1 {
			t.Errorf("logs %v, %d questions, %d changes", m.Logs(), asked.Load(), changes.Load())
		}
		if m.Refresh(t.Context(), nil); len(m.Logs()) > 0 {
			t.Error("a drive that is gone has a log")
		}
	})
}
