package gpt_test

import (
	"context"
	"errors"
	"runtime"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/distort-io/distort/modules/agent/internal/host/blockdev"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt/gpttest"
)

// slowToZero is a drive that counts how often it is opened for writing, and closed.
type slowToZero struct {
	*gpttest.Drive
	t             *testing.T
	opens, closes atomic.Int32
}

func (d *slowToZero) Writer(path string) (blockdev.Writer, error) {
	d.opens.Add(1)
	for range 1000 {
		runtime.Gosched() // other calls arrive meanwhile
	}
	open, err := d.Drive.Writer(path)
	return &slowWriter{Writer: open, drive: d}, err
}

type slowWriter struct {
	blockdev.Writer
	drive  *slowToZero
	closed atomic.Bool
}

func (w *slowWriter) Zero(ctx context.Context, offset, length int64) error {
	if <-time.After(2 * time.Minute); w.closed.Load() {
		w.drive.t.Error("the drive was closed during a call")
	}
	return w.Writer.Zero(ctx, offset, length)
}

func (w *slowWriter) Close() error {
	w.closed.Store(true)
	w.drive.closes.Add(1)
	return w.Writer.Close()
}

func TestCallsAtOnceShareAnOpenDrive(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := &slowToZero{Drive: gpttest.NewDrive("FAKE0001", 1<<30), t: t}
		if err := d.Manager(t).Init(t.Context(), d.Inventory()); err != nil {
			t.Fatal(err)
		}
		m, err := gpt.New(gpt.Config{Runner: d.Runner(), Tables: d, Prober: media.NewProber(d.Runner(), d, d), Kernel: d, Blocks: d, Linger: time.Minute})
		if err != nil {
			t.Fatal(err)
		}
		for burst := range 2 {
			var all sync.WaitGroup
			for i := range 30 {
				all.Go(func() {
					if _, err := m.Create(t.Context(), d.Inventory(), gpttest.SpecOf(strconv.Itoa(30*burst+i), 1)); err != nil {
						t.Error(err)
					}
				})
			}
			if all.Wait(); d.opens.Load() != 1 || d.closes.Load() != 0 {
				t.Errorf("opened %d times and closed %d times, want it open once", d.opens.Load(), d.closes.Load())
			}
		}
		if <-time.After(2 * time.Minute); d.closes.Load() != 1 {
			t.Errorf("closed %d times when idle, want once", d.closes.Load())
		}
	})
}

// unwritable is a drive that cannot be opened for writing while err is set.
type unwritable struct {
	*gpttest.Drive
	err error
}

func (d *unwritable) Writer(path string) (blockdev.Writer, error) {
	if d.err != nil {
		return nil, d.err
	}
	return d.Drive.Writer(path)
}

func TestAFailedOpenIsTriedAgain(t *testing.T) {
	d := &unwritable{Drive: gpttest.NewDrive("FAKE0001", 1<<30)}
	m, err := gpt.New(gpt.Config{Runner: d.Runner(), Tables: d, Prober: media.NewProber(d.Runner(), d, d), Kernel: d, Blocks: d, Linger: time.Hour})
	if err := errors.Join(err, d.Manager(t).Init(t.Context(), d.Inventory())); err != nil {
		t.Fatal(err)
	}
	for _, d.err = range []error{syscall.EROFS, nil} {
		if _, err := m.Create(t.Context(), d.Inventory(), gpttest.SpecOf("a", 1)); !errors.Is(err, d.err) {
			t.Errorf("Create = %v, want %v", err, d.err)
		}
	}
}
