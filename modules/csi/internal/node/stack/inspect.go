package stack

import (
	"context"
	"slices"

	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
)

// locate returns what of the volume is mounted at a path. That is nothing at the staging path of a raw volume.
func (s *Stack) locate(path string) (filesystem.Mount, error) {
	mounts, err := s.Filesystems.MountsAt(path)
	switch {
	case err != nil, len(mounts) == 0 && s.block && s.path == path:
		return filesystem.Mount{}, err
	case len(mounts) == 0:
		return filesystem.Mount{}, layer.Errorf(layer.ErrNotHere, "volume %s is not at %s", s.ID, path)
	}
	m := mounts[len(mounts)-1]
	if s.block, s.dataset = m.DeviceNode() != "", s.ServedAt(m); !s.block {
		if err := s.mounts().CheckOwner(path, m); err != nil {
			return m, layer.Errorf(layer.ErrNotHere, "volume %s is not at %s: %v", s.ID, path, err)
		}
	}
	return m, nil
}

// Expand waits until the volume at a path has at least so many bytes, has every layer follow, and returns the
// size of the uppermost device as it was read back. A limit of 0 is none.
func (s *Stack) Expand(ctx context.Context, path string, atLeast, limit int64) (int64, error) {
	m, err := s.locate(path)
	if err != nil || s.dataset {
		return atLeast, err
	}
	var st *layer.State
	err = s.withLink(ctx, func() (err error) {
		if st, err = s.Observe(); err != nil {
			return err
		}
		return s.link().Expand(ctx, st, atLeast)
	})
	if err == nil {
		err = s.crypt().Expand(ctx, st, atLeast)
	}
	if err == nil {
		err = s.guard().Expand(ctx, st, atLeast)
	}
	if err == nil {
		err = s.mounts().CheckShows(st, m)
	}
	if err != nil {
		return 0, err
	}
	s.limitReadAhead(st)
	if limit > 0 && st.Device.Size > limit {
		return 0, layer.Errorf(layer.ErrTooLarge, "volume %s has %d bytes, limit_bytes is %d", s.ID, st.Device.Size, limit)
	}
	return st.Device.Size, s.top().Expand(ctx, st, atLeast)
}

// Usage reports how full the filesystem at a path is. For a raw volume it has only the total of bytes.
func (s *Stack) Usage(ctx context.Context, path string) (u filesystem.Usage, block bool, err error) {
	m, err := s.locate(path)
	if err != nil {
		return u, false, err
	}
	if !s.block {
		u, err = s.mounted().Usage(ctx, m.Path)
		return u, false, err
	}
	st, err := s.Observe()
	if err != nil {
		return u, true, err
	}
	if st.Away != nil {
		return u, true, st.Away
	}
	u.Bytes.Total = st.Device.Size
	return u, true, s.mounts().CheckShows(st, m)
}

// Health reports what is wrong with the volume. Either path may be empty. It asks only a filesystem that
// should be well, and cannot hang on a device that is not.
func (s *Stack) Health(ctx context.Context, stagingPath, targetPath string) ([]layer.Finding, error) {
	if stagingPath != "" {
		s.path = stagingPath
	}
	var targets []filesystem.Mount
	var err error
	if targetPath != "" {
		if targets, err = s.Filesystems.MountsAt(targetPath); err != nil {
			return nil, err
		}
	}
	s.dataset = s.dataset || slices.ContainsFunc(targets, s.ServedAt)
	st, err := s.Observe()
	if err != nil {
		return nil, err
	}
	if !s.found && !st.Exists() && len(targets) == 0 {
		return nil, layer.Errorf(layer.ErrNotHere, "volume %s is neither staged nor connected on node %s", s.ID, s.NodeID)
	}
	for _, m := range targets {
		if shows, err := s.mounts().Shows(st, m); err != nil {
			return nil, err
		} else if st.Away == nil && !shows {
			st.FindLost(m)
		}
	}
	s.ask(ctx, st, false)
	if s.lacksGuard(st) {
		st.Find(false, "NoAlignmentGuard", "%s", s.unguardedAdvice())
	}
	return st.Findings, nil
}
