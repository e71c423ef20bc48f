package lvm

import (
	"fmt"
	"slices"
)

// settle drops the tables that an lvm has loaded before it was killed. LVM does not notice them: its
// next resume would map extents that the metadata calls free. The caller holds the drive's lock.
func (s *session) settle() error {
	var settled bool
	s.state(s.drive.Serial, func(d *driveState) { settled = d.settled })
	if settled {
		return nil
	}
	// The pool comes first. While it is suspended it holds each thin volume once for each of its
	// tables, and a volume that loses a table then can never be resumed.
	if err := s.resumePool(); err != nil {
		return err
	}
	if err := s.Mapper.ClearInactive(s.group + "-"); err != nil {
		return fmt.Errorf("drive %q: %w", s.drive.Serial, err)
	}
	s.state(s.drive.Serial, func(d *driveState) { d.settled = true })
	return nil
}

// resumePool resumes the parts of a thin pool with the tables that they had, from the bottom up.
func (s *session) resumePool() error {
	for _, part := range slices.Backward(poolParts) {
		name := s.mappingName(poolName) + part
		d, _, err := s.Mapper.Lookup(name)
		if err == nil && d.Suspended {
			if err = s.Mapper.ClearInactive(name); err == nil {
				err = s.Mapper.Resume(name)
			}
		}
		if err != nil {
			return fmt.Errorf("drive %q: %w", s.drive.Serial, err)
		}
	}
	return nil
}
