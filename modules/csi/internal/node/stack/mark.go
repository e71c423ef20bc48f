package stack

import (
	"slices"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
)

// NetworkMounts tells the host which mounts need the network; utab.Dir is one.
type NetworkMounts interface {
	Set(mounts []filesystem.Mount) error
}

// MarkMounts tells the host that the filesystems of all staged volumes need the network, wherever they are mounted.
func (h *Host) MarkMounts() {
	if h.NetworkMounts == nil {
		return
	}
	h.marking.Lock()
	defer h.marking.Unlock()
	records, _ := h.Records.List() // the monitor reports the unreadable ones
	staged := map[blockdev.Number]bool{}
	mounts, err := h.Filesystems.Mounts()
	if err == nil {
		paths := map[string]bool{}
		for _, r := range records {
			if !r.Block {
				paths[filesystem.Resolved(r.StagingPath)] = true
			}
		}
		for _, m := range mounts {
			staged[m.Number] = staged[m.Number] || paths[m.Path] && m.Export() == "" // the host knows that of NFS
		}
		err = h.NetworkMounts.Set(slices.DeleteFunc(mounts, func(m filesystem.Mount) bool { return !staged[m.Number] }))
	}
	if err != nil {
		h.Log.Error(err, "a shutdown may stop the network before it unmounts volumes")
	}
}
