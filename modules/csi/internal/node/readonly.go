package node

import (
	"slices"

	"github.com/distort-io/distort/modules/csi/internal/node/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/node/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/loop"
)

// Loops are the read-only loop devices that pods get in place of a raw volume that they may
// not write; loop.Linux is one. The owner is the volume's UID.
type Loops interface {
	Attach(owner string, backing blockdev.Number) (loop.Device, error)
	List(owner string) ([]loop.Device, error)
	Refresh(d loop.Device) error
	Detach(d loop.Device) error
}

// loopsOver lists the volume's loop devices that read its present device.
func (s *Server) loopsOver(v volume, device initiator.Device) ([]loop.Device, error) {
	all, err := s.loops.List(v.handle.UID)
	return slices.DeleteFunc(all, func(l loop.Device) bool { return l.Detaching || !device.Is(l.Backing) }), err
}

// readOnlyDevice is shared by all read-only targets of the volume.
func (s *Server) readOnlyDevice(v volume, device initiator.Device) (loop.Device, error) {
	found, err := s.loopsOver(v, device)
	switch {
	case err != nil:
		return loop.Device{}, err
	case len(found) > 0:
		// Its cache may be older than what a writer beside it has written.
		return found[0], s.loops.Refresh(found[0])
	}
	return s.loops.Attach(v.handle.UID, device.Number)
}

func (s *Server) refreshLoops(v volume, device initiator.Device) error {
	found, err := s.loopsOver(v, device)
	if err != nil {
		return err
	}
	for _, l := range found {
		if err := s.loops.Refresh(l); err != nil {
			return err
		}
	}
	return nil
}

// followExpansion refreshes the volume's loop devices when its device has a new size. kubelet calls
// NodeExpandVolume only for pods that may write, so on a node with only readers nothing else does.
func (s *Server) followExpansion(r pathRequest, device initiator.Device) {
	release, idle := s.busy.TryAcquire(r.id)
	if !idle {
		return
	}
	defer release()
	if last, _ := s.loopSizes.Load(r.handle.UID); last == device.Size {
		return
	}
	if err := s.refreshLoops(r.volume, device); err != nil {
		s.log.Error(err, "read-only pods may see an old size", "volume", r.id)
		return
	}
	s.loopSizes.Store(r.handle.UID, device.Size)
}

// detachUnusedLoops keeps those that a target still shows, even of a device that is gone: their
// number would go to another loop device, which the pod could then read.
func (s *Server) detachUnusedLoops(v volume) error {
	s.loopSizes.Delete(v.handle.UID)
	all, err := s.loops.List(v.handle.UID)
	if err != nil || len(all) == 0 {
		return err
	}
	mounts, err := s.filesystems.Mounts()
	if err != nil {
		return err
	}
	for _, l := range all {
		if l.Detaching || slices.ContainsFunc(mounts, func(m filesystem.Mount) bool { return m.DeviceNode() == l.Name() }) {
			continue
		}
		if err := s.loops.Detach(l); err != nil {
			return err
		}
	}
	return nil
}
