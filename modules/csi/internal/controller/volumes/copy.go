package volumes

import (
	"context"
	"fmt"
	"slices"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/inventory"
	"github.com/distort-io/distort/modules/csi/internal/controller/noderequest"
	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// copier restores snapshots and clones volumes.
type copier struct {
	store          *store.Store
	inventory      *inventory.Inventory
	nodes          *noderequest.Sender
	creator        creator
	sources        sources
	mirrors        mirrors
	authentication v1alpha1.Authentication
}

// create prefers a clone beside any copy of the source, which is ready at once.
// If a clone does not suit the class or finds no capacity, create has the data copied.
func (c copier) create(ctx context.Context, want request.CreateVolume, limit int64) (v1alpha1.Slice, error) {
	attempts, err := c.prepare(ctx, &want, limit)
	if err != nil {
		return nil, fmt.Errorf("volume_content_source: %w", err)
	}
	if want.Source.Content.GetVolume() != nil {
		c.nodes.Flush(ctx, want.Source.Handle, store.Claim(want.RequestedBy))
	}
	return c.tryEach(ctx, want, attempts)
}

// prepare fits the request to its source, and returns the ways to create the volume, the best one first.
func (c copier) prepare(ctx context.Context, want *request.CreateVolume, limit int64) ([]request.Source, error) {
	contents, err := c.sources.contents(ctx, want.Source.Handle)
	if err != nil {
		return nil, err
	}
	first := contents[0]
	if err := c.fitToSource(ctx, want, first, limit); err != nil {
		return nil, err
	}
	attempts, err := c.plan(ctx, *want, contents)
	if err != nil {
		return nil, err
	}
	if first.needsMirror {
		if err := c.addMirrorToSource(ctx, first.withoutSnapshots, *want); err != nil {
			return nil, err
		}
	}
	return attempts, nil
}

// plan returns the possible clones, followed by the possible copies. Without an error there is at least one of them.
func (c copier) plan(ctx context.Context, want request.CreateVolume, contents []content) ([]request.Source, error) {
	var clones, copies []request.Source
	var lastRefusal error
	for _, source := range contents {
		attempt := *want.Source
		attempt.Stored = source.stored
		obstacle, noClone := source.cloneObstacle(want)
		copyErr := c.checkCopy(ctx, source, want)

		// A clone that may not suit the class is tried only if there is no other way.
		cloneIsWorthTrying := source.surelyAlike(want) || copyErr != nil
		if !noClone && cloneIsWorthTrying {
			clones = append(clones, attempt)
		}
		if copyErr != nil {
			lastRefusal = fmt.Errorf("%s, and the data cannot be copied: %w", obstacle, copyErr)
			continue
		}
		for _, seed := range source.seeds(want) {
			attempt.Seed = seed
			copies = append(copies, attempt)
		}
	}
	attempts := slices.Concat(clones, copies)
	if len(attempts) == 0 {
		return nil, lastRefusal
	}
	return attempts, nil
}

// tryEach returns the first volume that is created. An attempt that fails is withdrawn.
func (c copier) tryEach(ctx context.Context, want request.CreateVolume, attempts []request.Source) (v1alpha1.Slice, error) {
	failure := refusal.Newf(refusal.ErrNotYet, "the replicas of %s have just changed", want.Source.Handle)
	for i, attempt := range attempts {
		if isRetry := i > 0; isRetry {
			if err := checkStillWanted(ctx, c.store, want); err != nil {
				return nil, err
			}
		}
		// A replica may have become stale meanwhile.
		current, err := c.sources.contents(ctx, attempt.Handle)
		if err != nil {
			return nil, err
		}
		if !slices.ContainsFunc(current, func(source content) bool { return source.stored == attempt.Stored }) {
			continue
		}
		want.Source = &attempt
		v, err := c.creator.create(ctx, want)
		if !isFinal(err) {
			return v, err
		}
		failure = err
	}
	return nil, failure
}

// fitToSource gives a copy the size and the filesystem of its source, and refuses what no copy can change.
func (c copier) fitToSource(ctx context.Context, want *request.CreateVolume, source content, limit int64) error {
	if want.Size < source.size {
		if err := c.padToSource(ctx, want, source, limit); err != nil {
			return err
		}
	}
	header := want.Security.Overhead()
	wantsDataset := want.OnPool.NFSExport != nil
	switch {
	case source.encrypted != want.Security.Encrypted:
		return refusal.Newf(request.ErrInvalid, "parameter %s \"%t\": a copy is like its source, which has \"%t\"", request.ParameterEncrypted, want.Security.Encrypted, source.encrypted)
	case want.Size < source.size:
		return refusal.Newf(request.ErrOutOfRange, "the source has %d bytes, asked for are %d", source.size-header, want.Size-header)
	case source.storage != nil && wantsDataset != (source.storage.NFSExport != nil):
		return refusal.Newf(request.ErrInvalid, "parameter %s %q: a copy has the type of its source, and only one of the two is a dataset", request.ParameterTransport, want.Transport)
	case source.keyFor(*want) != nil && want.OnPool.Encryption == nil:
		return refusal.Newf(request.ErrInvalid, "parameter %s is missing: ZFS encrypts the source, and its copy would be stored in plain text", request.ParameterEncryptionSecret)
	}
	if source.filesystem != nil {
		return want.Inherit(source.filesystem.Type)
	}
	if want.Access.Filesystem != "" && want.Access.Mode == v1alpha1.ReadOnlyMany {
		return refusal.Newf(refusal.ErrState, "the source has no filesystem yet, and no node could create one in a volume of access mode %s", want.Access.Mode)
	}
	return want.Inherit("")
}

// padToSource enlarges a request that asks for as much as the claim of its source did, if its limit allows that.
func (c copier) padToSource(ctx context.Context, want *request.CreateVolume, source content, limit int64) error {
	claimed := source.restoreSize
	if claimed == 0 && want.RequestedBy != "" {
		var err error
		claimed, err = c.store.RequestedBytes(ctx, want.Source.Handle)
		if err != nil {
			return err
		}
	}
	header := want.Security.Overhead()
	asksForEnough := claimed > 0 && want.Size-header >= claimed
	withinLimit := limit == 0 || source.size-header <= limit
	if asksForEnough && withinLimit {
		want.PadTo(source.size)
	}
	return nil
}
