package controller

import (
	"cmp"
	"context"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// content is one copy of what is to be restored or cloned.
type content struct {
	// stored is the handle of its Snapshot or replica.
	stored  handle.Handle
	node    string
	backend backend.Backend
	// size in bytes.
	size int64
	// restoreSize is the least that a claim may ask for, if it is a snapshot.
	restoreSize int64
	// encrypted with LUKS.
	encrypted bool
	// filesystem is its format record, nil when there is none.
	filesystem *v1alpha1.FilesystemStatus
	// storage is that of the replica that it is, or is a snapshot of. Where that has gone it is nil,
	// and distort-agent refuses what does not fit.
	storage *model.Storage
	// mirrored is its volume if that has no snapshots, so that only a mirror over it can copy it.
	mirrored v1alpha1.Slice
}

// contents returns the copies of a snapshot or volume that can be used. Without an error there is at least one.
func (s *Server) contents(ctx context.Context, h handle.Handle) (all []content, err error) {
	if h.Kind != handle.Snapshot && h.Kind != handle.MirrorSnapshot {
		return s.volumeContents(ctx, h)
	}
	copies, err := s.existingCopies(ctx, h)
	for _, o := range copies {
		if c, unusable := s.snapshotContent(ctx, o); unusable == nil {
			all = append(all, c)
		} else {
			err = cmp.Or(err, unusable)
		}
	}
	if len(all) == 0 {
		return nil, err
	}
	return all, nil
}

func (s *Server) snapshotContent(ctx context.Context, o *v1alpha1.Snapshot) (content, error) {
	if v1alpha1.Deleting(o) || !o.Status.ReadyToUse {
		return content{}, refusef(errNotYet, "Snapshot %s is not ready to use: %s", o.Name, snapshotProgress(o))
	}
	ref := o.Spec.Source
	c := content{
		stored: v1alpha1.HandleOf(o), node: o.Spec.NodeName, backend: backend.For(ref.Kind, "", ""),
		size: o.Status.Size, restoreSize: restoreSize(o), filesystem: o.Status.Filesystem, encrypted: o.Spec.Encrypted,
	}
	switch of, err := s.read(ctx, s.client, handle.Handle{Kind: handle.Kind(ref.Kind), Name: ref.Name, UID: string(ref.UID)}); {
	case err != nil:
		return c, err
	case of != nil:
		c.backend, c.storage = backend.Of(of), new(model.StorageOf(of))
	case !c.backend.Snapshots: // only for a pool is the kind enough to know the backend
		return c, refusef(request.ErrNoSnapshot, "the source of Snapshot %s, %s %s, is gone, and with it the snapshot's drive", o.Name, ref.Kind, ref.Name)
	}
	return c, nil
}

func (s *Server) volumeContents(ctx context.Context, h handle.Handle) (all []content, err error) {
	v, err := s.existingVolume(ctx, h)
	switch {
	case err != nil:
		return nil, err
	case v1alpha1.Deleting(v):
		return nil, refusef(errState, "%s %s is being deleted", h.Kind, h.Name)
	case v.IsImported():
		return nil, refusef(errState, "%s %s was imported, and has no clones", h.Kind, h.Name)
	case !v.IsCarved():
		return nil, refusef(errNotYet, "%s %s is not created yet", h.Kind, h.Name)
	}
	replicas, err := s.replicasToCopy(ctx, v)
	for _, r := range replicas {
		all = append(all, content{
			stored: v1alpha1.HandleOf(r), node: r.GetTargetNode(), backend: backend.Of(r), storage: new(model.StorageOf(r)),
			size: r.GetActualSize(), filesystem: r.GetFilesystemStatus(), encrypted: v1alpha1.SecurityOf(v).Encrypted,
		})
		if !backend.Of(r).Snapshots {
			all[0].mirrored = v
			break // the mirror chooses the replica that it reads
		}
	}
	return all, err
}
