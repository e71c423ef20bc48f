package lvm

import (
	"context"
	"fmt"
	"regexp"
	"slices"

	"github.com/distort-io/distort/modules/agent/internal/host/command"
)

// settle undoes what a killed lvm has left in the kernel, where LVM does not notice it. It would put a
// table into use that was only loaded, and so map extents that the metadata calls free. It would drop the
// messages for a pool behind a suspended mapping. The caller holds the drive's lock.
func (s *session) settle(ctx context.Context) error {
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
	if err := s.resume(s.group + "-"); err != nil {
		return err
	}
	// LVM refuses to activate a pool whose parts are active without it, as during thin_check.
	pool, _, err := s.Mapper.Lookup(s.mappingName(poolName) + poolParts[0])
	if err == nil && pool.SizeBytes == 0 {
		err = s.unmapPool(ctx)
	}
	s.state(s.drive.Serial, func(d *driveState) { d.settled = err == nil })
	return err
}

// resumePool resumes the parts of a thin pool from the bottom up.
func (s *session) resumePool() error {
	for _, part := range slices.Backward(poolParts) {
		if err := s.resume(s.mappingName(poolName) + part); err != nil {
			return err
		}
	}
	return nil
}

// resume lets the mappings with this prefix work with the tables that they have in use.
func (s *session) resume(prefix string) error {
	err := s.Mapper.ClearInactive(prefix)
	if err == nil {
		err = s.Mapper.Resume(prefix)
	}
	if err != nil {
		return fmt.Errorf("drive %q: %w", s.drive.Serial, err)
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
