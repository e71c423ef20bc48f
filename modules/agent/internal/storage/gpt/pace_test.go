package gpt_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"

	"github.com/distort-io/distort/modules/agent/internal/host/blockdev"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt/gpttest"
)

// zeroCounter is a drive that counts the calls of Zero, each of which ends with a flush.
type zeroCounter struct {
	*gpttest.Drive
	calls int
}

func (d *zeroCounter) Writer(path string) (blockdev.Writer, error) {
	open, err := d.Drive.Writer(path)
	return countedWriter{open, d}, err
}

type countedWriter struct {
	blockdev.Writer
	drive *zeroCounter
}

func (w countedWriter) Zero(ctx context.Context, offset, length int64) error {
	w.drive.calls++
	return w.Writer.Zero(ctx, offset, length)
}

func TestAQuickDriveIsZeroedInGrowingSteps(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := &zeroCounter{Drive: gpttest.NewDrive("FAKE0001", 2<<40)}
		m, err := gpt.New(gpt.Config{Runner: d.Runner(), Tables: d, Prober: media.NewProber(d.Runner(), d, d), Kernel: d, Blocks: d})
		if err != nil {
			t.Fatal(err)
		}
		err = m.Init(t.Context(), d.Inventory())
		_, failed := m.Create(t.Context(), d.Inventory(), gpttest.SpecOf("a", 1<<18))
		// 1, 2, 4, 8 and 16 GiB, 31 times 32 GiB, and the last GiB.
		if err := errors.Join(err, failed); err != nil || d.calls != 37 {
			t.Errorf("1 TiB was zeroed in %d calls, want 37: %v", d.calls, err)
		}
	})
}
