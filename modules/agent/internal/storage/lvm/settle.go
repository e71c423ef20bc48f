package lvm

import (
	"context"
	"fmt"
	"regexp"
	"slices"

	"github.com/distort-io/distort/modules/agent/internal/host/command"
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

var halfTransaction = regexp.MustCompile(`already contain thin device with device_id (\d+)`)

// undoHalfTransaction reports whether a command has failed over a transaction that is undone now.
// After a kill or a power loss, a pool may have created a device and not counted the transaction. LVM
// then refuses every change. Nothing has used that device, and LVM creates it again.
func (s *session) undoHalfTransaction(ctx context.Context, failure error) bool {
	id := halfTransaction.FindStringSubmatch(failure.Error())
	if id == nil {
		return false
	}
	_, err := s.Runner.Run(context.WithoutCancel(ctx), command.New("dmsetup", "message", "--", s.mappingName(poolName)+"-tpool", "0", "delete", id[1]))
	return err == nil
}
