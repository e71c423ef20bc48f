// Package lvmtest has LVM and the device mapper for one fake drive. The program lvm behaves as the
// recordings of the real one in testdata say; a test of package lvm replays them.
package lvmtest

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/distort-io/distort/modules/agent/internal/host/devmapper"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/extent"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt/gpttest"
)

// Volume is a logical volume.
type Volume struct {
	Name, UUID string
	SizeBytes  int64
	// Path is empty while it is not active.
	Path string
	// Writes are what Host.Write has put into it, or into what it is a copy of.
	Writes []string

	// extents are in bytes from the start of the drive; a thin volume has none.
	extents         extent.Set
	skip, suspended bool
	tags            []string
	// origin is what it is a snapshot or copy of.
	origin string
	// unsent is true if the pool lacks the volume.
	unsent bool
	// thinID is 0 for a linear volume. mapped is how many bytes of a thin one were written.
	thinID int
	mapped int64
}

// Host is the fake. It is safe for concurrent use.
type Host struct {
	drive *gpttest.Drive

	mu sync.Mutex
	// extents of the physical volume; empty without one.
	extents          extent.Range
	group, groupID   string
	tags             []string
	volumes          map[string]*Volume
	hidden           extent.Set // the pool's parts
	poolSuspended    bool
	dataPercent      int
	outOfData        bool
	metadataSnapshot bool
	open             map[string]bool
	uuids, commits   int
}

// NewHost adds the program lvm to those of the drive.
func NewHost(drive *gpttest.Drive) *Host {
	h := &Host{drive: drive, volumes: map[string]*Volume{}, open: map[string]bool{}}
	drive.Runner().Add("lvm", h.lvm)
	drive.Runner().Add("dmsetup", h.dmsetup)
	drive.Runner().Add("thin_delta", h.thinDelta)
	return h
}

const poolName = "pool"

func (h *Host) mappingName(volume string) string { return devmapper.Name(h.group, volume) }

// Lookup implements lvm.Mapper.
func (h *Host) Lookup(name string) (devmapper.Device, bool, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	drive := []string{h.drive.Inventory().Name}
	if pool := h.volumes[poolName]; pool != nil && pool.Path != "" {
		switch strings.TrimPrefix(name, h.mappingName(poolName)) {
		case "-tpool":
			return devmapper.Device{SizeBytes: pool.SizeBytes, Suspended: h.poolSuspended}, true, nil
		case "_tdata", "_tmeta":
			return devmapper.Device{Below: drive}, true, nil
		}
	}
	for _, v := range h.volumes {
		if v.Path != "" && h.mappingName(v.Name) == name {
			d := devmapper.Device{Path: v.Path, UUID: "LVM-" + h.groupID + v.UUID, SizeBytes: v.SizeBytes, Suspended: v.suspended}
			d.Below = []string{"dm-pool"}
			if len(v.extents) > 0 {
				d.Below = drive
			}
			return d, true, nil
		}
	}
	return devmapper.Device{}, false, nil
}

// ActivateNext is one step of a slow vgchange: it activates the pool, or else one more volume.
func (h *Host) ActivateNext() {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, v := range h.sorted() {
		if v.Path == "" && !v.skip {
			h.activate(v)
			return
		}
	}
}

// Names implements lvm.Mapper.
func (h *Host) Names(prefix string) (names []string, _ error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, v := range h.volumes {
		if v.Path != "" && strings.HasPrefix(h.mappingName(v.Name), prefix) {
			names = append(names, h.mappingName(v.Name))
		}
	}
	return names, nil
}

// Holds implements lvm.Mapper.
func (h *Host) Holds(string) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.ContainsFunc(h.sorted(), func(v *Volume) bool { return v.Path != "" })
}

// Loaded implements lvm.Mapper.
func (*Host) Loaded(string) bool { return true }

// ClearInactive implements lvm.Mapper. No command of the fake ends halfway.
func (*Host) ClearInactive(string) error { return nil }

// Resume implements lvm.Mapper.
func (h *Host) Resume(prefix string) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.poolSuspended = h.poolSuspended && !strings.HasPrefix(h.mappingName(poolName)+"-tpool", prefix)
	for _, v := range h.volumes {
		v.suspended = v.suspended && !strings.HasPrefix(h.mappingName(v.Name), prefix)
	}
	return nil
}

// Remove implements lvm.Mapper. The fake's pool is mapped whole or not at all.
func (*Host) Remove(context.Context, string) error { return nil }

// Deactivate implements lvm.Mapper. It counts as a call of the Runner, so that a kill can fall on it.
func (h *Host) Deactivate(_ context.Context, group, volume string) error {
	done, err := h.drive.Runner().Step()
	if err != nil {
		return err
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if v := h.volumes[volume]; v != nil && group == h.group {
		if err := h.deactivate(v); err != nil {
			return err
		}
	}
	return done()
}

// RemoveLinks implements lvm.Mapper.
func (*Host) RemoveLinks(string) error { return nil }

func (h *Host) sorted() []*Volume {
	return slices.SortedFunc(maps.Values(h.volumes), func(a, b *Volume) int { return strings.Compare(a.Name, b.Name) })
}

// Volumes are all logical volumes but the pool, by name.
func (h *Host) Volumes() []Volume {
	h.mu.Lock()
	defer h.mu.Unlock()
	var out []Volume
	for _, v := range h.sorted() {
		if v.Name != poolName {
			out = append(out, *v)
		}
	}
	return out
}

// Labelled reports whether the drive is a physical volume.
func (h *Host) Labelled() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.extents.Size() > 0
}

// with changes the logical volume with this name, which must exist.
func (h *Host) with(name string, change func(*Volume)) {
	h.mu.Lock()
	defer h.mu.Unlock()
	change(h.volumes[name])
}

// Write fills a volume, as a host does.
func (h *Host) Write(name, data string) {
	h.with(name, func(v *Volume) {
		v.Writes, v.mapped = append(slices.Clone(v.Writes), data), v.SizeBytes
		for _, r := range v.extents {
			h.drive.Write(r.Start, r.Size())
		}
	})
}

// Dirty is the number of bytes of a volume that may not read zero.
func (h *Host) Dirty(name string) (bytes int64) {
	h.with(name, func(v *Volume) {
		if len(v.extents) == 0 && len(v.Writes) > 0 {
			bytes = v.SizeBytes
		}
		for _, r := range v.extents {
			bytes += h.drive.Dirty(r.Start, r.Size())
		}
	})
	return bytes
}

// Suspend holds back the I/O of a volume or of the pool, as lvm leaves it when it is killed.
func (h *Host) Suspend(name string) {
	h.with(name, func(v *Volume) {
		if name == poolName {
			h.poolSuspended = true
		} else {
			v.suspended = true
		}
	})
}

// Unsend leaves a thin volume as an lvcreate does that is killed before it tells the pool.
func (h *Host) Unsend(name string) {
	h.with(name, func(v *Volume) { v.Path, v.unsent = "", true })
}

// SetOpen says which devices somebody has open, by path.
func (h *Host) SetOpen(paths map[string]bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.open = paths
}

// WriteAtSnapshot fills a volume just before each snapshot is created, as a host can.
func (h *Host) WriteAtSnapshot(name, data string) {
	h.drive.Runner().Add("lvm", func(ctx context.Context, args []string, stdin string) (string, string, int) {
		if args[0] == "lvcreate" && slices.Contains(args, "--setactivationskip") {
			h.Write(name, data)
		}
		return h.lvm(ctx, args, stdin)
	})
}

// Fill sets how much of the thin pool's data space is in use. A pool that has run full stays out of
// data space until its next commit.
func (h *Host) Fill(percent int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.dataPercent, h.outOfData = percent, h.outOfData || percent == 100
}

// Reboot deactivates everything.
func (h *Host) Reboot() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.open, h.poolSuspended = nil, false
	for _, v := range h.volumes {
		v.Path, v.suspended = "", false
	}
}

// activate gives the volume the lowest free node, after the pool that it needs.
func (h *Host) activate(v *Volume) {
	if pool := h.volumes[poolName]; pool != nil && v != pool {
		h.activate(pool)
	}
	for minor := 0; v.Path == ""; minor++ {
		path := fmt.Sprintf("/dev/dm-%d", minor)
		if !slices.ContainsFunc(h.sorted(), func(o *Volume) bool { return o.Path == path }) {
			v.Path = path
		}
	}
}

func (h *Host) deactivate(v *Volume) error {
	if h.open[v.Path] {
		return fmt.Errorf("  Logical volume %s/%s in use", h.group, v.Name)
	}
	v.Path, v.suspended = "", false
	return nil
}

func (h *Host) newUUID() string {
	h.uuids++
	return fmt.Sprintf("Fake%028d", h.uuids)
}
