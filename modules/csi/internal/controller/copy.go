package controller

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"k8s.io/utils/ptr"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// createCopy restores or clones. It prefers a clone beside any copy of the source, which is ready at once.
// If that does not suit the class or finds no capacity, it has the data copied.
func (s *Server) createCopy(ctx context.Context, want request.CreateVolume, limit int64) (v1alpha1.Slice, error) {
	sources, err := s.contents(ctx, want.Source.Handle)
	if err == nil {
		err = s.fitToSource(ctx, &want, sources[0], limit)
	}
	if err != nil {
		return nil, fmt.Errorf("volume_content_source: %w", err)
	}
	var clones, copies []request.Source
	var refusal error
	for _, c := range sources {
		from := *want.Source
		from.Stored = c.stored
		noClone, noCopy := c.refusesClone(want), s.refusesCopy(ctx, c, want)
		if noClone == "" && (noCopy != nil || c.surelyAlike(want)) {
			clones = append(clones, from)
		}
		from.Seed = &v1alpha1.MirrorSeed{Backend: c.backend.MirrorName(), Size: c.size, Encryption: c.keyFor(want)}
		if noCopy == nil {
			copies = append(copies, from)
		} else {
			refusal = fmt.Errorf("volume_content_source: %s, and the data cannot be copied: %w", noClone, noCopy)
		}
	}
	if len(clones)+len(copies) == 0 {
		return nil, refusal
	}
	if v := sources[0].mirrored; v != nil {
		if err := s.mirrorSource(ctx, v, want); err != nil {
			return nil, fmt.Errorf("volume_content_source: %w", err)
		}
		copies[0].Seed.Volume = want.Source.Handle.String()
	}
	if want.Source.Content.GetVolume() != nil {
		s.flush(ctx, want.Source.Handle, claimOf(want))
	}
	return s.tryEach(ctx, want, append(clones, copies...))
}

// tryEach returns the first volume that is created. An attempt that fails is withdrawn.
func (s *Server) tryEach(ctx context.Context, want request.CreateVolume, sources []request.Source) (p v1alpha1.Slice, failure error) {
	failure = refusef(errNotYet, "the replicas of %s have just changed", want.Source.Handle)
	for _, from := range sources {
		// A replica may have become stale meanwhile.
		now, err := s.contents(ctx, from.Handle)
		if err != nil {
			return nil, err
		}
		want.Source = &from
		if slices.ContainsFunc(now, func(c content) bool { return c.stored == from.Stored }) {
			if p, failure = s.create(ctx, want, nil); !errors.Is(failure, errNoCapacity) && !errors.Is(failure, errFailed) {
				break
			}
		}
	}
	return p, failure
}

// fitToSource gives a copy the size and the filesystem of its source, and refuses what no copy can change.
func (s *Server) fitToSource(ctx context.Context, want *request.CreateVolume, c content, limit int64) (err error) {
	if want.Size < c.size {
		err = s.padToSource(ctx, want, c, limit)
	}
	switch header := want.Security.Overhead(); {
	case err != nil:
		return err
	case c.encrypted != want.Security.Encrypted:
		return refusef(request.ErrInvalid, "parameter %s \"%t\": a copy is like its source, which has \"%t\"", request.ParameterEncrypted, want.Security.Encrypted, c.encrypted)
	case want.Size < c.size:
		return refusef(request.ErrOutOfRange, "the source has %d bytes, asked for are %d", c.size-header, want.Size-header)
	case c.storage != nil && (c.storage.NFSExport == nil) != (want.OnPool.NFSExport == nil):
		return refusef(request.ErrInvalid, "parameter %s %q: a copy has the type of its source, and only one of the two is a dataset", request.ParameterTransport, want.Transport)
	case c.keyFor(*want) != nil && want.OnPool.Encryption == nil:
		return refusef(request.ErrInvalid, "parameter %s is missing: ZFS encrypts the source, and its copy would be stored in plain text", request.ParameterEncryptionSecret)
	case c.filesystem == nil && want.Access.Filesystem != "" && want.Access.Mode == v1alpha1.ReadOnlyMany:
		return refusef(errState, "the source has no filesystem yet, and no node could create one in a volume of access mode %s", want.Access.Mode)
	case c.filesystem == nil:
		return want.Inherit("")
	}
	return want.Inherit(c.filesystem.Type)
}

// keyFor is the key with which ZFS encrypts the source, or nil. If that is not known, it is assumed to be that of the copy.
func (c content) keyFor(want request.CreateVolume) *v1alpha1.Encryption {
	if c.storage == nil {
		return want.OnPool.Encryption
	}
	return c.storage.Encryption
}

// refusesClone says what the class asks for that a clone cannot have; it is empty if there is nothing.
func (c content) refusesClone(want request.CreateVolume) string {
	switch wanted := backend.For(want.Kind, want.Backend, want.VolumeManager); {
	case c.mirrored != nil:
		return "a " + c.backend.Noun + " has no snapshots"
	case c.backend != wanted:
		return fmt.Sprintf("the class has %s and the source has %s", request.Selector(wanted), request.Selector(c.backend))
	case c.keyFor(want) == nil && want.OnPool.Encryption != nil:
		return fmt.Sprintf("the class has parameter %s and the source has no key", request.ParameterEncryptionSecret)
	case c.storage != nil && want.BlockSize != 0 && want.BlockSize != cmp.Or(c.storage.VolBlockSize, want.BlockSize):
		return fmt.Sprintf("the class has %s %d and the source has %d", request.ParameterBlockSize, want.BlockSize, c.storage.VolBlockSize)
	}
	return ""
}

// surelyAlike is false if only the storage node can tell: two Secrets may have the same key, and a clone need not
// name the block size that it has inherited. A clone is then tried only if there is no other way.
func (c content) surelyAlike(want request.CreateVolume) bool {
	if c.storage == nil {
		return true // the snapshot has outlived its volume, and mostly is restored into the same class
	}
	has := cmp.Or(int64(c.storage.VolBlockSize), capacity.DefaultVolBlockSize)
	return ptr.Equal(c.keyFor(want), want.OnPool.Encryption) && (want.BlockSize == 0 || int64(want.BlockSize) == has)
}

// refusesCopy says why no mirror can copy the source.
func (s *Server) refusesCopy(ctx context.Context, c content, want request.CreateVolume) error {
	switch {
	case want.Transport == v1alpha1.TransportNFS:
		return refusef(request.ErrInvalid, "a dataset stays in the pool of its source")
	case want.Access.Mode == v1alpha1.ReadOnlyMany:
		return refusef(request.ErrInvalid, "a volume of access mode %s stays beside its source", want.Access.Mode)
	case want.Security.TLS && c.backend.Target == v1alpha1.BackendSPDK:
		return refusef(request.ErrInvalid, "parameter %s \"true\": SPDK would send the data without TLS", request.ParameterTLS)
	}
	if err := s.refusesMirror(ctx, c, want); err != nil {
		return err
	}
	if node, err := s.knownNode(ctx, c.node); err != nil || !node.mirrors {
		return cannotMirror(c.node)
	}
	if alive, err := s.alive(ctx, c.node); !alive {
		return cmp.Or(err, refusef(errNotYet, "node %s is down", c.node))
	}
	return nil
}
