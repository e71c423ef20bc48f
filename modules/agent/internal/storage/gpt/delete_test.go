package gpt_test

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/distort-io/distort/modules/agent/internal/host/blockdev"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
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
	m, err := gpt.New(gpt.Config{Runner: d.Runner(), Tables: d, Prober: media.NewProber(d.Runner(), d, d), Kernel: d, Blocks: d, Step: gpttest.Step})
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

func TestADriveStaysOpenBetweenChangesUntilItIsEmpty(t *testing.T) {
	d := &watched{Drive: gpttest.NewDrive("FAKE0001", 1<<30)}
	m, err := gpt.New(gpt.Config{Runner: d.Runner(), Tables: d, Prober: media.NewProber(d.Runner(), d, d), Kernel: d, Blocks: d, Linger: time.Hour})
	if err != nil {
		t.Fatal(err)
	}
	err = m.Init(t.Context(), d.Inventory())
	specs := []drive.Spec{gpttest.SpecOf("a", 1), gpttest.SpecOf("b", 1), gpttest.SpecOf("c", 1)}
	for _, s := range specs {
		_, failed := m.Create(t.Context(), d.Inventory(), s)
		err = errors.Join(err, failed)
	}
	for _, s := range specs {
		err = errors.Join(err, m.Delete(t.Context(), d.Inventory(), s.UUID))
	}
	if err != nil || !slices.Equal(d.entries, []int{0}) {
		t.Errorf("the drive was closed with %v entries, want once with none: %v", d.entries, err)
	}
}

func TestTheFirstCallOfALargeDeletionZeroesOneGibibyte(t *testing.T) {
	d := gpttest.NewDrive("FAKE0001", 2<<40)
	m, err := gpt.New(gpt.Config{Runner: d.Runner(), Tables: d, Prober: media.NewProber(d.Runner(), d, d), Kernel: d, Blocks: d, Patience: time.Hour})
	if err != nil {
		t.Fatal(err)
	}
	err = m.Init(t.Context(), d.Inventory())
	v, failed := m.Create(t.Context(), d.Inventory(), gpttest.SpecOf("a", 1<<18))
	if err := errors.Join(err, failed); err != nil {
		t.Fatal(err)
	}
	d.Write(v.StartBytes, v.SizeBytes)
	var zeroing *drive.ZeroingError
	if err := m.Delete(t.Context(), d.Inventory(), v.UUID); !errors.As(err, &zeroing) || zeroing.Left != 1<<40-1<<30 {
		t.Fatalf("Delete = %v", err)
	}
	if err := m.Delete(t.Context(), d.Inventory(), v.UUID); err != nil || d.Dirty(0, 2<<40) != 0 {
		t.Errorf("the second Delete = %v, and leaves %d bytes", err, d.Dirty(0, 2<<40))
	}
}
