package export

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/distort-io/distort/modules/agent/internal/host/lock"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// findAll looks for the devices that the candidates lack. Each drive and pool is searched by itself, so that one that
// hangs keeps no other from being searched.
func (r *Restore) findAll(ctx context.Context, all []*candidate) {
	stores := map[string][]*candidate{}
	for _, c := range all {
		if id := model.StorageOf(c.Slice).ID(); c.device == "" {
			stores[id] = append(stores[id], c)
		}
	}
	var searches sync.WaitGroup
	for _, candidates := range stores {
		searches.Go(func() { r.findOnStore(ctx, candidates) })
	}
	searches.Wait()
}

// findOnStore waits for as long as devices keep appearing, because a standby export and its replacement cost several
// times what an export does. Once a search has timed out, it looks only for volumes that cannot stand by.
func (r *Restore) findOnStore(ctx context.Context, candidates []*candidate) {
	var timedOut atomic.Pointer[error]
	lock.Each(candidates, restoreConcurrency, func(_ int, c *candidate) {
		if err := timedOut.Load(); err != nil && blockSizeOf(c.Slice) > 0 {
			c.missing = *err
			return
		}
		for again := true; again; again = errors.Is(c.missing, storage.ErrActivating) && ctx.Err() == nil {
			attempt, cancel := context.WithTimeout(ctx, restoreTimeout)
			c.device, c.missing = r.find(attempt, c.Slice)
			if c.missing != nil && attempt.Err() != nil && !errors.Is(c.missing, storage.ErrActivating) {
				timedOut.Store(&c.missing)
			}
			cancel()
		}
	})
}

// find returns the volume's device if it may be exported.
func (r *Restore) find(ctx context.Context, s v1alpha1.Slice) (string, error) {
	if c := meta.FindStatusCondition(s.GetConditions(), v1alpha1.ConditionClaimAuthorized); c != nil && c.Reason == v1alpha1.ReasonClaimMismatch {
		return "", errors.New(c.Message)
	}
	path, err := r.drivers.Path(ctx, s)
	if err == nil {
		err = r.exporter.unused(s, path)
	}
	if err != nil {
		return "", err
	}
	return path, nil
}
