package node

import (
	"context"
	"errors"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"golang.org/x/sys/unix"
	"google.golang.org/grpc/codes"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/csi/internal/node/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/node/staging"
	"github.com/distort-io/distort/modules/csi/internal/telemetry/step"
)

// NodeUnstageVolume unmounts the staging path, waits until everything is written, and
// disconnects. It answers OK only when sysfs shows no controller of the volume's subsystem.
func (s *Server) NodeUnstageVolume(ctx context.Context, req *csi.NodeUnstageVolumeRequest) (*csi.NodeUnstageVolumeResponse, error) {
	r, err := parseUnstage(req)
	if err != nil {
		return nil, toStatus(err)
	}
	ctx, done, err := s.begin(ctx, r.id)
	if err != nil {
		return nil, toStatus(err)
	}
	defer done()
	if err := s.unstage(ctx, r); err != nil {
		return nil, toStatus(err)
	}
	return &csi.NodeUnstageVolumeResponse{}, nil
}

// unstage needs no staging record: the NQN follows from the handle, the rest
// from mount table and sysfs. A record adds where the volume was staged.
func (s *Server) unstage(ctx context.Context, r pathRequest) error {
	if err := s.mounting.Stop(ctx, mountJob(r.volume)); err != nil {
		return err
	}
	record, found, err := s.records.Load(r.id)
	switch {
	case errors.Is(err, staging.ErrCorrupt):
		s.log.Error(err, "unstage without the staging record", "volume", r.id)
	case err != nil:
		return err
	case found && record.StagingPath != r.path:
		elsewhere, err := s.filesystems.MountsAt(record.StagingPath)
		if err != nil {
			return err
		}
		if len(elsewhere) > 0 {
			return refusef(codes.FailedPrecondition, "volume %s is staged at %s, not at %s", r.id, record.StagingPath, r.path)
		}
	}
	if err := s.checkReleasable(r); err != nil {
		return err
	}
	if err := s.filesystems.Unmount(ctx, r.path); err != nil {
		return err
	}
	if err := s.settle(ctx, r, record.Block); err != nil {
		return err
	}
	if err := s.disconnect(ctx, r.volume); err != nil {
		return err
	}
	s.passphrases.Delete(r.id)
	return s.records.Delete(r.id)
}

// settle makes durable what was written, and keeps more from being written. Without a live
// path nothing can be written, and waiting for one would keep the volume on this node.
func (s *Server) settle(ctx context.Context, r pathRequest, block bool) (err error) {
	ctx, end := step.Begin(ctx, "flush")
	defer func() { end(err) }()
	namespace, _, missing := s.initiator.Observe(identityOf(r.volume))
	if missing != nil {
		return nil // no device, nothing to write to
	}
	device, err := s.plain(r.volume, namespace)
	if err != nil {
		return err
	}
	err = s.holding(ctx, namespace, func() error {
		if block {
			return s.filesystems.Flush(ctx, device.Path)
		}
		return s.filesystems.Quiesce(ctx, device.Path, device.Is, r.path)
	})
	if errors.Is(err, unix.EIO) {
		s.log.Error(err, "the device fails, and is disconnected as it is", "volume", r.id)
		return nil
	}
	return err
}

// disconnect ends all connections of the volume, of whichever attachment.
func (s *Server) disconnect(ctx context.Context, v volume) error {
	if err := s.mounting.Stop(ctx, mountJob(v)); err != nil {
		return err
	}
	if err := s.detachUnusedLoops(v); err != nil {
		return err
	}
	if err := s.initiator.Disconnect(ctx, volumeNQN(v)); err != nil {
		return err
	}
	// Only now: removing a mapping waits for its I/O.
	return errors.Join(s.closeDeadMappings(ctx, v), s.forgetPSK(v))
}

// checkReleasable refuses while somebody still uses the volume,
// or when what is mounted at the path is another volume.
func (s *Server) checkReleasable(r pathRequest) error {
	mounted, err := s.filesystems.MountsAt(r.path)
	if err != nil {
		return err
	}
	var numbers []blockdev.Number
	path := r.path
	for _, m := range mounted {
		if err := s.checkOwner(r, m); err != nil {
			return err
		}
		numbers, path = append(numbers, m.Number), m.Path
	}
	inUse, err := s.users(r.volume, numbers, path)
	if err != nil {
		return err
	}
	if len(inUse) > 0 {
		return refusef(codes.FailedPrecondition, "volume %s is still mounted: %s", r.id, inUse[0])
	}
	return nil
}

// checkOwner refuses a mount that is known to be another volume's. A device
// that has left sysfs has no owner; what is mounted from it may go.
func (s *Server) checkOwner(r pathRequest, m filesystem.Mount) error {
	if m.Export() != "" && !r.servedAt(m) {
		return refusef(codes.FailedPrecondition, "%s is a mount of %s, which is not volume %s", r.path, m.Source, r.id)
	}
	if err := s.checkMappingOwner(r, m); err != nil {
		return err
	}
	nqn := volumeNQN(r.volume)
	owner, found, err := s.initiator.Owner(m.Number)
	if err != nil {
		return err
	}
	if exported, _ := identity.VolumeNQNOf(owner); found && exported != nqn {
		return refusef(codes.FailedPrecondition, "%s is a mount of subsystem %s, volume %s is %s", r.path, owner, r.id, nqn)
	}
	return nil
}
