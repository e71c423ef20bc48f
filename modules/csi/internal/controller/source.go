package controller

import (
	"context"
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// resolveSource gives a copy the filesystem of its source. It refuses a source that does not
// exist, is larger, or has another backend, filesystem or block size, before anything is
// created. A volume that an earlier call asked for has its source already.
func (s *Server) resolveSource(ctx context.Context, f *family, want *request.CreateVolume, limit int64) error {
	if want.Source == nil {
		return nil
	}
	if err := s.client.Get(ctx, f.key(want.ObjectName), f.empty()); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("read %s %s: %w", f.kind, want.ObjectName, err)
	} else if err == nil {
		return nil
	}
	var c content
	var err error
	if want.Source.Stored, err = s.storedSource(ctx, want.Source.Handle); err == nil {
		c, err = s.contentOf(ctx, want.Source.Stored)
	}
	if err == nil && want.Size < c.size {
		err = s.padToSource(ctx, want, c, limit)
	}
	switch wanted := backend.For(want.Kind, want.Backend, want.VolumeManager); {
	case err != nil:
	case c.backend != wanted:
		err = refusef(request.ErrInvalid, "the class has %s: a copy stays with its source, which has %s", request.Selector(wanted), request.Selector(c.backend))
	case c.encrypted != want.Security.Encrypted:
		err = refusef(request.ErrInvalid, "parameter %s \"%t\": a copy is like its source, which has \"%t\"", request.ParameterEncrypted, want.Security.Encrypted, c.encrypted)
	case want.Size < c.size:
		header := want.Security.Overhead()
		err = refusef(request.ErrOutOfRange, "the source has %d bytes, asked for are %d", c.size-header, want.Size-header)
	case c.pooled != nil && unlike(c.pooled, *want) != nil:
		err = unlike(c.pooled, *want)
	case c.filesystem == nil && want.Access.Filesystem != "" && want.Access.Mode == v1alpha1.ReadOnlyMany:
		err = refusef(errState, "the source has no filesystem yet, and no node could create one in a volume of access mode %s", want.Access.Mode)
	case c.filesystem == nil:
		err = want.Inherit("")
	default:
		err = want.Inherit(c.filesystem.Type)
	}
	if err != nil {
		return fmt.Errorf("volume_content_source: %w", err)
	}
	if want.Source.Content.GetVolume() != nil {
		s.flush(ctx, want.Source.Handle, requester{"v1", "PersistentVolumeClaim", want.RequestedBy})
		// The replica may have become stale during the flush.
		want.Source.Stored, err = s.storedSource(ctx, want.Source.Handle)
	}
	return err
}

// unlike refuses what a clone of ZFS cannot have otherwise than its source.
func unlike(source *v1alpha1.Volume, want request.CreateVolume) error {
	switch has := source.Spec; {
	case (has.NFSExport == nil) != (want.OnPool.NFSExport == nil):
		return refusef(request.ErrInvalid, "parameter %s %q: a copy has the type of its source, %s", request.ParameterTransport, want.Transport, has.Type)
	case (has.Encryption == nil) != (want.OnPool.Encryption == nil):
		return refusef(request.ErrInvalid, "parameter %s: a copy has the key of its source, and only one of the two names a key", request.ParameterEncryptionSecret)
	case want.BlockSize != 0 && has.VolBlockSize != 0 && want.BlockSize != has.VolBlockSize:
		return refusef(request.ErrInvalid, "parameter %s %d: a copy has the block size of its source, %d", request.ParameterBlockSize, want.BlockSize, has.VolBlockSize)
	}
	return nil
}

// content is what is to be restored or cloned.
type content struct {
	backend backend.Backend
	// size in bytes.
	size int64
	// restoreSize is the least that a claim may ask for, if it is a snapshot.
	restoreSize int64
	// encrypted with LUKS.
	encrypted bool
	// filesystem is its format record, nil when there is none.
	filesystem *v1alpha1.FilesystemStatus
	// pooled is the Volume that it is, or is a snapshot of. Where that has gone it is nil,
	// and distort-agent refuses what does not fit.
	pooled *v1alpha1.Volume
}

func (s *Server) contentOf(ctx context.Context, h handle.Handle) (content, error) {
	if h.Kind == handle.Snapshot {
		snapshot, err := s.existingSnapshot(ctx, h)
		if err != nil {
			return content{}, err
		}
		if v1alpha1.Deleting(snapshot) || !snapshot.Status.ReadyToUse {
			return content{}, refusef(errNotYet, "Snapshot %s is not ready to use: %s", h.Name, snapshotProgress(snapshot))
		}
		ref := snapshot.Spec.Source
		of := v1alpha1.NewSlice(ref.Kind)
		// Only the source of a snapshot in a pool can be gone, and its kind is enough to know its backend.
		if err := s.client.Get(ctx, client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}, of); client.IgnoreNotFound(err) != nil {
			return content{}, fmt.Errorf("read %s %s: %w", ref.Kind, ref.Name, err)
		}
		c := content{backend: backend.Of(of), size: snapshot.Status.Size, restoreSize: restoreSize(snapshot), filesystem: snapshot.Status.Filesystem, encrypted: snapshot.Spec.Encrypted}
		if v1alpha1.OriginalUID(of) == ref.UID {
			c.pooled, _ = of.(*v1alpha1.Volume)
		} else if ref.Kind == v1alpha1.KindNVMePartition {
			return content{}, refusef(request.ErrNoSnapshot, "the source of Snapshot %s, %s %s, is gone, and with it the snapshot's drive", h.Name, ref.Kind, ref.Name)
		}
		return c, nil
	}
	// A replica may have the handle of its mirror.
	v, err := s.read(ctx, s.client, h)
	if v == nil || !isOrigin(v) {
		v, err = s.existingVolume(ctx, h)
	}
	switch {
	case err != nil:
		return content{}, err
	case v1alpha1.Deleting(v):
		return content{}, refusef(errState, "%s %s is being deleted", h.Kind, h.Name)
	case v.IsImported():
		return content{}, refusef(errState, "%s %s was imported, and has no clones", h.Kind, h.Name)
	case !v.IsCarved():
		return content{}, refusef(errNotYet, "%s %s is not created yet", h.Kind, h.Name)
	}
	c := content{backend: backend.Of(v), size: v.GetActualSize(), filesystem: v.GetFilesystemStatus(), encrypted: v1alpha1.SecurityOf(v).Encrypted}
	c.pooled, _ = v.(*v1alpha1.Volume)
	return c, nil
}
