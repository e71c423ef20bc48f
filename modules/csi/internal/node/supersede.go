package node

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/container-storage-interface/spec/lib/go/csi"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
	"github.com/distort-io/distort/modules/csi/internal/node/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/staging"
)

// supersede removes what an earlier attachment of the volume left on this node, which was
// fenced without being asked.
//
// Its controllers go before a new one is made. Their queued writes then fail, where native
// multipath would send them down the new path and over newer data. That also releases the
// old pod, which hangs on them.
func (s *Server) supersede(ctx context.Context, r stageRequest) error {
	old, found, err := s.records.Load(r.id)
	if err != nil && !errors.Is(err, staging.ErrCorrupt) {
		return err
	}
	_, paths, _ := s.initiator.Observe(identityOf(r.volume))
	left := slices.ContainsFunc(paths, func(p initiator.Path) bool { return p.HostNQN != r.publish.HostNQN && identity.IsHostNQN(p.HostNQN) })
	if found && old.AttachmentID == r.publish.AttachmentID && !left || !found && !left {
		return nil
	}
	dead := pathRequest{volume: r.volume, path: r.stagingPath}
	if found {
		dead.path = old.StagingPath
	}
	mounted, err := s.filesystems.MountsAt(dead.path)
	if err != nil {
		return err
	}
	for _, m := range mounted {
		if err := s.checkOwner(dead, m); err != nil {
			return err
		}
	}
	// It may be the request that is out of date, and then what is staged is in use.
	if ref := r.publish.Attachment; len(paths)+len(mounted) > 0 {
		if _, err := s.recorder.Load(ctx, ref); err != nil {
			return fmt.Errorf("%w: volume %s is staged for another attachment, and %s/%s with ID %s is not known to be the current one: %w",
				formatonce.ErrRecord, r.id, ref.Namespace, ref.Name, r.publish.AttachmentID, err)
		}
	}
	if err := s.disconnect(ctx, r.volume); err != nil {
		return err
	}
	if err := s.filesystems.Unmount(ctx, dead.path); err != nil {
		return err
	}
	record := r.record(staging.Staging)
	record.Supersedes = true
	return s.records.Save(record)
}

// restage stages a volume that is staged for an earlier attachment. kubelet has not seen
// that one end, and so publishes without staging again.
func (s *Server) restage(ctx context.Context, req *csi.NodePublishVolumeRequest, r publishRequest) error {
	old, found, _ := s.records.Load(r.id) // publish says what is wrong with it
	if !found || old.StagingPath != r.stagingPath || old.AttachmentID == r.publish.AttachmentID && !old.Supersedes {
		return nil
	}
	again, err := parseStage(&csi.NodeStageVolumeRequest{
		VolumeId: req.GetVolumeId(), StagingTargetPath: req.GetStagingTargetPath(), VolumeCapability: req.GetVolumeCapability(),
		PublishContext: req.GetPublishContext(), VolumeContext: req.GetVolumeContext(),
	})
	if err != nil {
		return err
	}
	if err := s.checkContext(again.volume, again.use); err != nil {
		return err
	}
	if again.passphrases, err = s.passphrasesAgain(again, req.GetSecrets()); err != nil {
		return err
	}
	if err := s.supersede(ctx, again); err != nil {
		return err
	}
	return s.bringUp(ctx, again)
}
