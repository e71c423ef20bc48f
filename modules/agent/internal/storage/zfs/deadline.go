package zfs

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// changeTimeout is how long a call of the Driver waits for a pool that completes no change. A pool that
// hangs for longer stays locked, and delays no other pool.
const changeTimeout = 2 * time.Minute

// progressKey finds in a context the number of changes that its pool has completed.
type progressKey struct{}

// untilStalled returns the context for a change of a volume. A fixed deadline would end all calls of a
// batch on a slow node, and their next attempts too.
func (d *Driver) untilStalled(ctx context.Context, v v1alpha1.Slice) (context.Context, context.CancelFunc) {
	stored, _ := d.progress.LoadOrStore(model.StorageOf(v).Pool, &atomic.Uint64{})
	completed := stored.(*atomic.Uint64)
	ctx, cancel := context.WithCancelCause(context.WithValue(ctx, progressKey{}, completed))
	go func() {
		for ctx.Err() == nil {
			before := completed.Load()
			select {
			case <-ctx.Done():
			case <-time.After(changeTimeout):
				if completed.Load() == before {
					cancel(context.DeadlineExceeded)
				}
			}
		}
	}()
	return ctx, func() { cancel(nil) }
}

// noteProgress counts a command that has succeeded. Reads do not count, since a pool that hangs may answer them.
func noteProgress(ctx context.Context, subcommand string) {
	if completed, ok := ctx.Value(progressKey{}).(*atomic.Uint64); ok && subcommand != "get" && subcommand != "list" {
		completed.Add(1)
	}
}
