package media

import (
	"fmt"

	"github.com/distort-io/distort/modules/agent/internal/storage"
)

// Refusal is the error of a driver that cannot use the drive with this serial number as it was found.
func (f Finding) Refusal(serial string) error {
	switch {
	case f.Verdict == Unreadable:
		return fmt.Errorf("drive %q: %w", serial, f.Err)
	case f.Verdict.Ours():
		return storage.Mark(storage.ErrForeign, fmt.Errorf("drive %q is laid out for another backend or volume manager: %s", serial, f.Message))
	}
	return fmt.Errorf("drive %q: %w: %s", serial, storage.ErrForeign, f.Message)
}
