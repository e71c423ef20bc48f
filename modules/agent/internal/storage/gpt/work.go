package gpt

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/distort-io/distort/modules/agent/internal/host/blockdev"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/extent"
	"github.com/distort-io/distort/modules/agent/internal/telemetry/steps"
	"github.com/distort-io/distort/modules/api/capacity"
)

// work is one call that changes a volume. It holds the volume's lock throughout, and the
// drive's lock only while it reads or changes table and map: zeroing holds up nobody.
type work struct {
	*Manager
	drive inventory.Drive
	uuid  string
	// open is nil until something is written.
	open *sharedWriter
	// partitioned says that the drive had partitions when its table was last seen.
	partitioned bool
}

// onVolume runs do as the only change of the volume. A call that hangs in the kernel keeps
// the volume's lock, and with it the region that it is zeroing.
func (m *Manager) onVolume(ctx context.Context, d inventory.Drive, uuid string, do func(context.Context, *work) error) error {
	return m.volumes.Do(ctx, d.Serial+"/"+uuid, func(ctx context.Context) error {
		w := &work{Manager: m, drive: d, uuid: uuid}
		err := do(ctx, w)
		if errors.Is(err, storage.ErrZeroing) {
			m.reserved.pause(d.Serial, uuid)
		} else {
			m.reserved.drop(d.Serial, uuid)
		}
		// A drive that failed may be gone, and an empty one may be given back.
		if w.open != nil && w.partitioned && (err == nil || errors.Is(err, storage.ErrZeroing)) {
			return errors.Join(err, m.writers.keep(w.open))
		}
		return errors.Join(err, w.close())
	})
}

// locked runs do as the only change of the drive, and counts it whatever came of it.
func (w *work) locked(ctx context.Context, do func() error) error {
	unlock, err := w.locks.Lock(ctx, w.drive.Serial)
	if err != nil {
		return err
	}
	defer unlock()
	defer w.count(w.drive.Serial)
	return do()
}

func (w *work) writer() (blockdev.Writer, error) {
	if w.open == nil {
		open, err := w.writers.get(w.drive)
		if err != nil {
			return nil, fmt.Errorf("drive %q: %w", w.drive.Serial, err)
		}
		w.open = open
	}
	return w.open, nil
}

func (w *work) write(offset int64, block []byte) error {
	open, err := w.writer()
	if err != nil {
		return err
	}
	return open.Write(offset, block)
}

func (w *work) close() error {
	open := w.open
	w.open = nil
	if open == nil {
		return nil
	}
	return w.writers.close(open)
}

// zero zeroes the regions from their end, a step at a time, until all is done or the call's
// time is up, and returns what it has zeroed: at least one step.
func (w *work) zero(ctx context.Context, dirty extent.Set) (extent.Set, error) {
	open, err := w.writer()
	if err != nil {
		return nil, err
	}
	var done extent.Set
	pace := w.pace
	defer steps.Note(ctx, steps.Step{Name: "zero", Began: time.Now()})
	for began := time.Now(); len(dirty) > 0 && (done == nil || time.Since(began) < w.patience); {
		last := dirty[len(dirty)-1]
		next, stepBegan := extent.Of(max(last.Start, last.End-pace.Size()), last.End), time.Now()
		if err := open.Zero(ctx, next.Start, next.Size()); err != nil {
			return nil, fmt.Errorf("drive %q: zero the region of partition %s: %w", w.drive.Serial, w.uuid, err)
		}
		pace.Took(next.Size(), time.Since(stepBegan))
		done, dirty = done.Plus(next), dirty.Minus(next)
	}
	for _, s := range done {
		switch blank, err := w.seemsBlank(ctx, w.drive, s); {
		case err != nil:
			return nil, err
		case !blank:
			return nil, fmt.Errorf("drive %q: %w: %d bytes at %d were zeroed and do not read zero", w.drive.Serial, storage.ErrDamaged, s.Size(), s.Start)
		}
	}
	return done, nil
}

// seemsBlank samples head, middle and tail of a region. That never proves it clean; it
// catches a drive that ignores commands, and most writes behind the agent's back.
func (m *Manager) seemsBlank(ctx context.Context, d inventory.Drive, region extent.Range) (bool, error) {
	n := min(capacity.Unit, region.Size())
	var samples extent.Set
	for _, at := range []int64{region.Start, region.Start + alignDown((region.Size()-n)/2), region.End - n} {
		samples = samples.Plus(extent.Of(at, at+n))
	}
	for _, s := range samples {
		switch zero, err := m.blocks.IsZero(ctx, d.Path, s.Start, s.Size()); {
		case err != nil:
			return false, fmt.Errorf("drive %q: %w", d.Serial, err)
		case !zero:
			return false, nil
		}
	}
	return true, nil
}
