package agenttest

import (
	"context"
	"errors"
	"testing"

	"github.com/distort-io/distort/modules/agent/internal/export/writecache"
)

// Caches give a node's drives a volatile write cache.
type Caches struct {
	// Dir is the agent's state directory, and Boot the ID of the running boot.
	Dir, Boot string
	// Sequence is the kernel's number of the drive.
	Sequence string
	// Fixed: the cache cannot be switched off.
	Fixed bool
	// Flushing answers the flushes at a shutdown. It may be nil.
	Flushing func(device string) error
}

func (c *Caches) open(t testing.TB) *writecache.Caches {
	t.Helper()
	if c == nil {
		return nil
	}
	epoch, err := writecache.OpenEpoch(c.Dir, c.Boot)
	if err != nil {
		t.Fatal(err)
	}
	return &writecache.Caches{Host: c, Epoch: epoch}
}

// Disks implements writecache.Host.
func (c *Caches) Disks(string) ([]writecache.Disk, error) {
	return []writecache.Disk{{Name: "nvme0n1", Sequence: c.Sequence, Volatile: true}}, nil
}

// DisableCache implements writecache.Host.
func (c *Caches) DisableCache(writecache.Disk) error {
	if c.Fixed {
		return errors.New("the drive keeps its write cache on")
	}
	return nil
}

// SyncAlways implements writecache.Host.
func (*Caches) SyncAlways(context.Context, writecache.Disk) error { return nil }

// Flush implements writecache.Host.
func (c *Caches) Flush(device string) error {
	if c.Flushing != nil {
		return c.Flushing(device)
	}
	return nil
}
