package lvm

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/distort-io/distort/modules/agent/internal/host/lock"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// removal names a logical volume as for metadata.find.
type removal struct{ uuid, name string }

// removalCall answers true if its caller shall report that zeroing has begun.
type removalCall = lock.Call[removal, bool]

// remove deletes a logical volume on the drive of beside. A linear one is zeroed first.
func (l *Driver) remove(ctx context.Context, beside v1alpha1.Slice, uuid, name string) error {
	d, err := l.Drive(ctx, drive.Serial(beside))
	if err != nil {
		return err
	}
	for began := time.Now(); ; {
		prompt, err := l.host.removals.Do(ctx, d, removal{uuid, name})
		if !errors.Is(err, storage.ErrZeroing) || prompt || time.Since(began) >= l.host.Patience {
			return err
		}
	}
}

// removeAll removes with one command. If that fails, each removal is tried alone and gets its own error.
func (h *Host) removeAll(ctx context.Context, d inventory.Drive, calls []*removalCall) error {
	s := h.on(d)
	err := s.remove(ctx, calls)
	if err == nil || len(calls) == 1 {
		return err
	}
	for _, c := range lock.Going(calls) {
		if err := s.remove(c.Ctx, []*removalCall{c}); err != nil {
			c.Err = err
		}
	}
	return nil
}

func (s *session) remove(ctx context.Context, calls []*removalCall) error {
	if err := s.settle(ctx); err != nil {
		return err
	}
	m, err := s.readOrEmpty(ctx)
	if err != nil {
		return err
	}
	var erased []string
	for _, c := range calls {
		if found, ok := m.find(c.In.uuid, c.In.name); ok {
			if c.Out, c.Err = s.erase(c.Ctx, m, found); c.Err == nil {
				erased, m = append(erased, s.group+"/"+found.name), m.removed(found)
			}
		}
	}
	if len(erased) == 0 {
		return nil
	}
	if err = s.change(ctx, "lvremove", append([]string{"--yes", "--"}, erased...)...); err == nil {
		s.remember(s.header(), m)
	}
	return err
}

// erase zeroes the extents of a linear volume. It is deactivated first, which the kernel refuses while
// anybody has it open. For a large volume the first call does only that, and is prompt.
func (s *session) erase(ctx context.Context, m *metadata, v volume) (prompt bool, _ error) {
	if len(v.extents) == 0 {
		return false, nil
	}
	mapped, err := s.lookup(v.name, false)
	if err != nil {
		return false, err
	}
	if mapped.active {
		clean := s.clean(m)
		*clean = clean.Minus(v.extents...)
	}
	if err := s.Mapper.Deactivate(ctx, s.group, v.name); err != nil {
		return false, fmt.Errorf("drive %q: %w", s.drive.Serial, err)
	}
	if mapped.active && v.extents.Size() > drive.PromptBytes {
		return true, &drive.ZeroingError{Serial: s.drive.Serial, Left: v.extents.Size()}
	}
	return false, s.zero(ctx, m, v.extents)
}
