package mounts

import (
	"slices"
	"sync"

	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
)

// Shared is a Table that is read once for all volumes, until Invalidate is called. The kernel has no event for a
// filesystem that turns read-only, so its owner must do that regularly.
type Shared struct {
	From Table

	mu sync.Mutex
	// byPath is nil until the table is read.
	byPath map[string][]filesystem.Mount
	all    []filesystem.Mount
}

// Invalidate has the next call read the table again.
func (s *Shared) Invalidate() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.byPath = nil
}

func (s *Shared) read() (all []filesystem.Mount, byPath map[string][]filesystem.Mount, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byPath == nil {
		if s.all, err = s.From.Mounts(); err != nil {
			return nil, nil, err
		}
		s.byPath = map[string][]filesystem.Mount{}
		for _, m := range s.all {
			s.byPath[m.Path] = append(s.byPath[m.Path], m)
		}
	}
	return s.all, s.byPath, nil
}

// Mounts implements Table.
func (s *Shared) Mounts() ([]filesystem.Mount, error) {
	all, _, err := s.read()
	return slices.Clone(all), err
}

// MountsAt implements Table.
func (s *Shared) MountsAt(path string) ([]filesystem.Mount, error) {
	_, byPath, err := s.read()
	return slices.Clone(byPath[filesystem.Resolved(path)]), err
}
