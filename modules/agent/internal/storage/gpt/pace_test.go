package gpt_test

import (
	"errors"
	"testing"
	"testing/synctest"

	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt/gpttest"
)

func TestAQuickDriveIsZeroedInGrowingSteps(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := &gpttest.Zeroings{Drive: gpttest.NewDrive("FAKE0001", 2<<40)}
		m, err := gpt.New(gpt.Config{Runner: d.Runner(), Tables: d, Prober: media.NewProber(d.Runner(), d, d), Kernel: d, Blocks: d})
		if err != nil {
			t.Fatal(err)
		}
		err = m.Init(t.Context(), d.Inventory())
		_, failed := m.Create(t.Context(), d.Inventory(), gpttest.SpecOf("a", 1<<18))
		// 1, 2, 4, 8 and 16 GiB, 31 times 32 GiB, and the last GiB.
		if err := errors.Join(err, failed); err != nil || len(d.MiB) != 37 {
			t.Errorf("1 TiB was zeroed in %d calls, want 37: %v", len(d.MiB), err)
		}
	})
}
