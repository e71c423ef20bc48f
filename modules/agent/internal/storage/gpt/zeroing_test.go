package gpt_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/distort-io/distort/modules/agent/internal/host/blockdev"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt/gpttest"
)

// slowDrive is a drive that was full of somebody's data. Each call zeroes one step of it.
type slowDrive struct {
	*gpttest.Drive
	t      *testing.T
	zeroed atomic.Int64
	// during runs once, in the middle of the next zeroing.
	during atomic.Pointer[func()]
}

const stepUnits = gpttest.Step >> 22

func newSlowDrive(t *testing.T) *slowDrive {
	d := &slowDrive{Drive: gpttest.NewDrive("FAKE0001", 1<<30), t: t}
	d.must(d.agent().Init(t.Context(), d.Inventory()))
	d.Write(4<<20, 1<<29)
	return d
}

// agent is a process that has just started.
func (d *slowDrive) agent() *gpt.Manager {
	m, err := gpt.New(gpt.Config{
		Runner: d.Runner(), Tables: d, Prober: media.NewProber(d.Runner(), d, d), Kernel: d, Blocks: d, Step: gpttest.Step, Patience: time.Nanosecond,
	})
	d.must(err)
	return m
}

func (d *slowDrive) must(err error) {
	d.t.Helper()
	if err != nil {
		d.t.Fatal(err)
	}
}

func (d *slowDrive) Writer(path string) (blockdev.Writer, error) {
	w, err := d.Drive.Writer(path)
	return countingWriter{w, d}, err
}

type countingWriter struct {
	blockdev.Writer
	drive *slowDrive
}

func (w countingWriter) Zero(ctx context.Context, offset, length int64) error {
	if do := w.drive.during.Swap(nil); do != nil {
		(*do)()
	}
	w.drive.zeroed.Add(length)
	return w.Writer.Zero(ctx, offset, length)
}

// finish repeats the call, each time in a new process, and returns the bytes that were zeroed.
func (d *slowDrive) finish(call func(*gpt.Manager) error) int64 {
	d.t.Helper()
	d.zeroed.Store(0)
	for left := int64(1 << 62); ; {
		var zeroing *drive.ZeroingError
		err := call(d.agent())
		if !errors.As(err, &zeroing) {
			d.must(err)
			return d.zeroed.Load()
		}
		if zeroing.Left >= left {
			d.t.Fatalf("%d bytes were left, and now %d", left, zeroing.Left)
		}
		left = zeroing.Left
	}
}

func (d *slowDrive) create(s drive.Spec) (v drive.Volume, zeroed int64) {
	d.t.Helper()
	zeroed = d.finish(func(m *gpt.Manager) (err error) {
		v, err = m.Create(d.t.Context(), d.Inventory(), s)
		return err
	})
	return v, zeroed
}

func (d *slowDrive) delete(v drive.Volume) int64 {
	d.t.Helper()
	return d.finish(func(m *gpt.Manager) error { return m.Delete(d.t.Context(), d.Inventory(), v.UUID) })
}

func TestEveryByteIsZeroedOnceAcrossRestarts(t *testing.T) {
	d := newSlowDrive(t)
	d.create(gpttest.SpecOf("stays", 1))
	spec := gpttest.SpecOf("a", 3*stepUnits)
	v, zeroed := d.create(spec)
	if zeroed != spec.SizeBytes || d.Dirty(v.StartBytes, v.SizeBytes) != 0 || !v.Zeroed {
		t.Fatalf("create zeroed %d bytes for %+v, of which %d are dirty", zeroed, v, d.Dirty(v.StartBytes, v.SizeBytes))
	}
	d.Write(v.StartBytes, v.SizeBytes)
	spec.SizeBytes += 2 * gpttest.Step
	zeroed = d.finish(func(m *gpt.Manager) (err error) {
		v, err = m.Grow(t.Context(), d.Inventory(), spec, func(context.Context) ([]drive.Spec, error) { return nil, nil })
		return err
	})
	if dirty := d.Dirty(v.StartBytes, v.SizeBytes); zeroed != 2*gpttest.Step || dirty != 3*gpttest.Step {
		t.Fatalf("grow zeroed %d bytes, and left %d of the volume's own", zeroed, dirty)
	}
	if zeroed := d.delete(v); zeroed != v.SizeBytes || d.Dirty(v.StartBytes, v.SizeBytes) != 0 {
		t.Fatalf("delete zeroed %d of %d bytes", zeroed, v.SizeBytes)
	}
	if _, zeroed := d.create(gpttest.SpecOf("b", 5*stepUnits)); zeroed != 0 {
		t.Errorf("%d bytes that were known to be clean were zeroed again", zeroed)
	}
}

func TestTheCleanMapIsNotBelievedWhenOthersMayHaveWritten(t *testing.T) {
	spec := gpttest.SpecOf("next", 25)
	for name, meanwhile := range map[string]func(d *slowDrive, other drive.Volume, at int64){
		"the drive was empty": func(d *slowDrive, other drive.Volume, at int64) {
			d.delete(other)
			d.Write(at+spec.SizeBytes/4, 4096)
		},
		"a sample shows it": func(d *slowDrive, _ drive.Volume, at int64) {
			d.Write(at, 4096)
			d.Write(at+spec.SizeBytes/4, 4096)
		},
		"the map is torn": func(d *slowDrive, _ drive.Volume, at int64) {
			block, err := d.Read(d.Inventory().Path, 512<<10, 64<<10)
			d.must(err)
			block[40]++
			w, err := d.Writer(d.Inventory().Path)
			d.must(err)
			d.must(w.Write(512<<10, block))
			d.Write(at+spec.SizeBytes/4, 4096)
		},
	} {
		t.Run(name, func(t *testing.T) {
			d := newSlowDrive(t)
			other, _ := d.create(gpttest.SpecOf("other", 1))
			v, _ := d.create(gpttest.SpecOf("first", 25))
			d.delete(v)
			meanwhile(d, other, v.StartBytes)
			if v, _ = d.create(spec); d.Dirty(v.StartBytes, v.SizeBytes) != 0 {
				t.Errorf("the new volume shows %d bytes", d.Dirty(v.StartBytes, v.SizeBytes))
			}
		})
	}
}

func TestZeroingHoldsUpNoNeighbourAndKeepsItsRegion(t *testing.T) {
	large := gpttest.SpecOf("large", 3*stepUnits)
	for _, deleting := range []bool{false, true} {
		d := newSlowDrive(t)
		m := d.agent()
		call := func() error {
			_, err := m.Create(t.Context(), d.Inventory(), large)
			return err
		}
		if deleting {
			d.create(large)
			call = func() error { return m.Delete(t.Context(), d.Inventory(), large.UUID) }
		}
		var neighbour drive.Volume
		var failed error
		d.during.Store(new(func() {
			// With the drive locked, this would wait for the zeroing that it interrupts.
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			neighbour, failed = m.Create(ctx, d.Inventory(), gpttest.SpecOf("neighbour", 1))
		}))
		if err := call(); !errors.Is(err, storage.ErrZeroing) {
			t.Fatalf("deleting %t: %v, want ErrZeroing", deleting, err)
		}
		if failed != nil || neighbour.StartBytes != 4<<20+large.SizeBytes {
			t.Errorf("deleting %t: the neighbour is %+v, %v; want it behind the region that is being zeroed", deleting, neighbour, failed)
		}
	}
}
