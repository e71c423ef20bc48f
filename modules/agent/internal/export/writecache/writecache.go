// Package writecache keeps a storage node from losing acknowledged writes without anybody noticing.
//
// A host whose target has restarted reconnects as if nothing had happened, and its next flush succeeds.
// That is only true if the writes before it have survived. So a device is made to acknowledge only
// what is durable. Where that is impossible, its cache gets an ID, which changes when the cache may have been lost.
package writecache

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/singleflight"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Disk is a block device that has no other below it.
type Disk struct {
	Name string
	// Sequence is the kernel's number for this appearance of the disk. It is never reused during a boot.
	Sequence string
	// Volatile: the disk says that it has a volatile write cache.
	Volatile bool
	// Cacheless: it is an NVMe drive that has no volatile write cache which could be switched on.
	Cacheless bool
}

// Host has the effects; Linux is the real one.
type Host interface {
	// Disks returns those below a device, or the device's own.
	Disks(device string) ([]Disk, error)
	// DisableCache switches a disk's volatile write cache off until its next reset, and reads that back.
	DisableCache(d Disk) error
	// SyncAlways has ZFS log every write to a zvol before it acknowledges it.
	SyncAlways(ctx context.Context, d Disk) error
	// Flush makes the writes durable that a device has acknowledged. It waits for as long as the device does.
	Flush(device string) error
}

// Cache is where a volume's writes are between their acknowledgement and the next flush.
type Cache struct {
	// ID is <epoch>/<boot ID>/<sequence numbers of the disks>. The last part is empty for a zvol, and while the device is missing.
	// A cache that was flushed for a reboot keeps its ID.
	ID string
	// Volatile is false where every acknowledged write is durable.
	Volatile bool
	// None is true where nothing can ever cache a write, so that a flush has nothing to do.
	None bool
}

// Continues reports whether this cache has, or has written back, all that the one with that ID had.
func (c Cache) Continues(id string) bool { return v1alpha1.WriteCacheContinues(c.ID, id) }

// Caches are those of one node. A nil *Caches has none that is volatile.
type Caches struct {
	Host  Host
	Epoch *Epoch
	// SPDK is nil on a node without SPDK.
	SPDK SPDKDrives
	// Keep leaves the kernel's drives and zvols as they are.
	Keep bool

	calls singleflight.Group
	// checked has the last result for each disk.
	checked sync.Map
}

type result struct {
	err  error
	next time.Time
}

const (
	// recheck is how long the result for a drive counts. A reset of its controller switches its cache on again.
	recheck = time.Minute
	// forGood is how long that for a zvol counts, whose setting is stored in its pool.
	forGood = 24 * time.Hour
	// patience is how long a caller waits for a disk. The call goes on without it.
	patience = 20 * time.Second
)

// Prepare makes the volume's writes durable if that can be done, and returns its cache. device is
// empty while it is missing. Only volumes of the kernel target and of SPDK are known.
func (c *Caches) Prepare(ctx context.Context, v v1alpha1.Slice, device string) Cache {
	if c == nil || onlyRead(v) {
		return Cache{}
	}
	serial, onSPDK := c.SPDKDrive(v)
	if !onSPDK && v.GetTargetBackend() != v1alpha1.BackendKernel {
		return Cache{}
	}
	cache := Cache{ID: c.Epoch.cacheID(v1alpha1.OriginalUID(v), ""), Volatile: true}
	if device == "" {
		return cache
	}
	if onSPDK {
		c.recheckSPDK(ctx, serial)
		return c.OfSPDK(v1alpha1.OriginalUID(v), serial)
	}
	disks, err := c.Host.Disks(device)
	if err != nil {
		log.FromContext(ctx).Error(err, "the write cache of a volume is not known", "volume", v.GetName())
		return cache
	}
	// A thin pool keeps the places of new blocks in memory for up to a second, and has no setting against that.
	thin := backend.Of(v).Name == backend.LVMThin
	onPool := backend.Of(v).Name == backend.ZFS
	cache.Volatile = thin
	cache.None = !thin && !onPool && len(disks) > 0
	var sequences strings.Builder
	for _, d := range disks {
		cache.None = cache.None && d.Cacheless
		// A zvol gets a new number with each size, and its pool loses nothing while the node runs.
		if !onPool {
			sequences.WriteString(d.Sequence + ".")
		}
		if !thin && !c.durable(ctx, d, onPool) {
			cache.Volatile = true
		}
	}
	cache.ID = c.Epoch.cacheID(v1alpha1.OriginalUID(v), sequences.String())
	return cache
}

// onlyRead reports whether no host writes to the volume. The first reader of a filesystem does, to replay its journal.
func onlyRead(v v1alpha1.Slice) bool {
	return v.GetAccessMode() == v1alpha1.ReadOnlyMany && (v.GetAccessType() == v1alpha1.AccessBlock || v.GetFilesystemStatus().Recovered())
}

func (c *Caches) durable(ctx context.Context, d Disk, onPool bool) bool {
	switch {
	case !onPool && !d.Volatile:
		return true
	case c.Keep:
		return false
	case onPool:
		return c.ensure(ctx, d, forGood, func(ctx context.Context) error { return c.Host.SyncAlways(ctx, d) })
	}
	return c.ensure(ctx, d, recheck, func(context.Context) error { return c.Host.DisableCache(d) })
}

// ensure reports whether a change of a disk has succeeded. It repeats that change when its result is too old.
func (c *Caches) ensure(ctx context.Context, d Disk, lasts time.Duration, change func(context.Context) error) bool {
	key := d.Name + "/" + d.Sequence
	stored, known := c.checked.Load(key)
	last, _ := stored.(result)
	if known && time.Now().Before(last.next) {
		return last.err == nil
	}
	done := c.calls.DoChan(key, func() (any, error) {
		err := change(context.WithoutCancel(ctx))
		if err != nil {
			lasts = recheck
			if !known || last.err == nil {
				log.FromContext(ctx).Error(fmt.Errorf("%s: %w", d.Name, err), "writes stay volatile, so pods must be restarted after a power loss")
			}
		}
		c.checked.Store(key, result{err, time.Now().Add(lasts)})
		return nil, err
	})
	if known && last.err == nil {
		return true // a disk that hangs must not hold up the exports
	}
	select {
	case r := <-done:
		return r.Err == nil
	case <-ctx.Done():
	case <-time.After(patience):
	}
	return false
}
