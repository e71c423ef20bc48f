package gpt_test

import (
	"slices"
	"testing"

	"github.com/distort-io/distort/modules/agent/internal/host/blockdev"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt/gpttest"
)

// watched is a drive that notes what udev would find: the number of entries in its table
// each time that an eraser is closed.
type watched struct {
	*gpttest.Drive
	entries []int
}

func (w *watched) Writer(path string) (blockdev.Writer, error) {
	open, err := w.Drive.Writer(path)
	return watchedWriter{open, w}, err
}

type watchedWriter struct {
	blockdev.Writer
	drive *watched
}

func (e watchedWriter) Close() error {
	e.drive.entries = append(e.drive.entries, len(e.drive.Entries()))
	return e.Writer.Close()
}

func TestDeleteClosesTheDriveOnceWhenTheEntryIsGone(t *testing.T) {
	d := &watched{Drive: gpttest.NewDrive("FAKE0001", 1<<30)}
	_, v := deletable(t, d.Drive, func() {})
	m, err := gpt.New(gpt.Config{Runner: d.Runner(), Prober: media.NewProber(d.Runner(), d, d), Kernel: d, Blocks: d, Step: gpttest.Step})
	if err != nil {
		t.Fatal(err)
	}
	if err := m.Delete(t.Context(), d.Inventory(), v.UUID); err != nil {
		t.Fatal(err)
	}
	if !slices.Equal(d.entries, []int{0}) {
		t.Errorf("the drive was closed with %v entries, want once with none", d.entries)
	}
}
