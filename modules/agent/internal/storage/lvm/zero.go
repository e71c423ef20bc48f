package lvm

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/distort-io/distort/modules/agent/internal/host/blockdev"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/extent"
	"github.com/distort-io/distort/modules/api/capacity"
)

// sampleBytes of each zeroed region are read back, which catches a drive that ignores the command.
const sampleBytes = 4096

const defaultStep = 256 << 20

// patiently is locked for work that zeroes: it unlocks the drive between steps.
func patiently[T any](ctx context.Context, s *session, step func(context.Context) (T, error)) (T, error) {
	for began := time.Now(); ; {
		if out, err := locked(ctx, s, step); !errors.Is(err, storage.ErrZeroing) || time.Since(began) >= s.Patience {
			return out, err
		}
	}
}

// clean returns the regions that are known to read zero. The caller holds the drive's lock.
func (s *session) clean(m *metadata) (clean *extent.Set) {
	s.state(s.drive.Serial, func(d *driveState) {
		if d.cleanIn != m.uuid {
			d.clean, d.cleanIn = nil, m.uuid
		}
		clean = &d.clean
	})
	return clean
}

// zero makes the regions read zero, or works for a while and returns a *drive.ZeroingError. No
// active volume covers them.
func (s *session) zero(ctx context.Context, m *metadata, regions extent.Set) (err error) {
	clean := s.clean(m)
	dirty := regions.Minus(*clean...)
	if len(dirty) == 0 {
		return nil
	}
	open, err := s.Blocks.Writer(s.drive.Path)
	if err != nil {
		return fmt.Errorf("drive %q: %w", s.drive.Serial, err)
	}
	defer func() { err = errors.Join(err, open.Close()) }()
	pace := blockdev.GrowingPace(defaultStep)
	if s.Step != 0 {
		pace = blockdev.FixedPace(s.Step)
	}
	for began := time.Now(); ; {
		next, stepBegan := dirty.First(pace.Size())[0], time.Now()
		if err := open.Zero(ctx, next.Start, next.Size()); err != nil {
			return fmt.Errorf("drive %q: %w", s.drive.Serial, err)
		}
		pace.Took(next.Size(), time.Since(stepBegan))
		switch zero, err := s.Blocks.IsZero(ctx, s.drive.Path, next.Start, sampleBytes); {
		case err != nil:
			return fmt.Errorf("drive %q: %w", s.drive.Serial, err)
		case !zero:
			return fmt.Errorf("drive %q: %w: %d bytes at %d were zeroed and do not read zero", s.drive.Serial, storage.ErrDamaged, next.Size(), next.Start)
		}
		if *clean, dirty = clean.Plus(next), dirty.Minus(next); len(dirty) == 0 {
			return nil
		}
		if time.Since(began) >= s.Patience/10 {
			return &drive.ZeroingError{Serial: s.drive.Serial, Left: dirty.Size()}
		}
	}
}

// allocate chooses free extents, clean ones first, and zeroes them. Zeroing them afterwards would let
// a host read old data in between.
func (s *session) allocate(ctx context.Context, m *metadata, bytes int64) (extent.Set, error) {
	if free := m.free.Size(); free < bytes {
		return nil, fmt.Errorf("%w %q: %d bytes are needed, and %d are free", storage.ErrNoSpace, s.drive.Serial, bytes, free)
	}
	clean := s.clean(m)
	chosen := clean.Within(m.free...).First(bytes)
	chosen = chosen.Plus(m.free.Minus(chosen...).First(bytes - chosen.Size())...)
	if err := s.zero(ctx, m, chosen); err != nil {
		return nil, err
	}
	*clean = clean.Minus(chosen...)
	return chosen, nil
}

// operands name extents for lvcreate and lvextend.
func (s *session) operands(extents extent.Set) (operands []string) {
	for _, r := range extents {
		operands = append(operands, fmt.Sprintf("%s:%d-%d", s.drive.Path, (r.Start-firstExtent)/capacity.Unit, (r.End-firstExtent)/capacity.Unit-1))
	}
	return operands
}
