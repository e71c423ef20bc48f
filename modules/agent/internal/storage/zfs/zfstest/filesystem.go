package zfstest

import (
	"github.com/distort-io/distort/modules/agent/internal/storage/zfs"
)

// Filesystem is one that says whose it is.
type Filesystem struct {
	Dataset, UID, GUID string
	// QuotaBytes and ReservedBytes are refquota and refreservation.
	QuotaBytes, ReservedBytes int64
}

// Filesystems lists those of all imported pools.
func (h *Host) Filesystems() []Filesystem {
	h.mu.Lock()
	defer h.mu.Unlock()
	var out []Filesystem
	for _, p := range h.pools {
		for _, d := range p.sorted() {
			if uid := d.props[zfs.UIDProperty]; d.kind == "filesystem" && uid != "" {
				quota, _ := bytesOf(d.props["refquota"])
				out = append(out, Filesystem{d.name, uid, d.guid, quota, d.reserved})
			}
		}
	}
	return out
}

// SetMounted mounts a filesystem, or unmounts it, as somebody whom zfs does not see. It
// is false when there is none that can be read.
func (h *Host) SetMounted(name string, mounted bool) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	_, d := h.find(name)
	if d == nil || d.kind != "filesystem" || d.key.locked() {
		return false
	}
	d.open = mounted
	return true
}
