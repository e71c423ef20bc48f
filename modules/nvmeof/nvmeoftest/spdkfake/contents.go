package spdkfake

import (
	"maps"
	"slices"
)

// blocks are those of one cluster that are not zero, by their offsets in it.
type blocks map[uint64]string

// contents are the clusters that a volume has of its own, by their indexes in it.
type contents struct {
	// It owns the first whole ones, unless owned says otherwise.
	whole uint64
	owned map[uint64]bool
	data  map[uint64]blocks
	// short is where an extent page on the medium ends too early; 0 if none does.
	short uint64
}

// pageClusters is how many clusters one extent page lists.
const pageClusters = 512

func (c *contents) owns(i uint64) bool {
	if owned, said := c.owned[i]; said {
		return owned
	}
	return i < c.whole
}

func (c *contents) ownsFrom(first, end uint64) bool {
	for i := first; i < end; i++ {
		if c.owns(i) {
			return true
		}
	}
	return false
}

func (c *contents) set(i uint64, owned bool, data blocks) {
	if c.owned == nil {
		c.owned, c.data = map[uint64]bool{}, map[uint64]blocks{}
	}
	c.owned[i], c.data[i] = owned, data
	if c.short/pageClusters == i/pageClusters {
		c.short = 0 // the page is written again
	}
}

// holder is the volume, or the snapshot of it, from which a cluster is read; nil if it reads zero.
func (l *lvol) holder(i uint64) *lvol {
	for l != nil && !l.owns(i) {
		l = l.parent
	}
	return l
}

// written are the indexes of the clusters that the volume or its snapshots have data in.
func (l *lvol) written() (all []uint64) {
	for ; l != nil; l = l.parent {
		all = slices.AppendSeq(all, maps.Keys(l.data))
	}
	return all
}

// allocate takes a free cluster. SPDK does not clear it: it only copies a snapshot's data into it.
func (l *lvol) allocate(i uint64) {
	switch from, st := l.holder(i), l.store; {
	case from != nil:
		l.set(i, true, maps.Clone(from.data[i]))
	case len(st.residue) > 0:
		l.set(i, true, st.residue[0])
		st.residue = st.residue[1:]
	default:
		l.set(i, true, nil)
	}
}

// allocateAll makes the volume own all of its clusters.
func (l *lvol) allocateAll() {
	for _, i := range l.written() {
		if !l.owns(i) {
			l.allocate(i)
		}
	}
	for i := l.whole; i < l.clusters && len(l.store.residue) > 0; i++ {
		if !l.owns(i) {
			l.allocate(i)
		}
	}
	l.whole, l.short = l.clusters, 0
}

// leave frees a cluster that was not cleared.
func (st *store) leave(data blocks) {
	if len(data) > 0 {
		st.residue = append(st.residue, data)
	}
}

// inherit takes what the volume still reads from its snapshot, which is being deleted. Where the volume
// has no extent page it takes the snapshot's, which ends with the snapshot.
func (l *lvol) inherit(snapshot *lvol) {
	page := (snapshot.clusters - 1) / pageClusters * pageClusters
	short := l.clusters > snapshot.clusters && snapshot.clusters%pageClusters != 0 &&
		snapshot.ownsFrom(page, snapshot.clusters) && !l.ownsFrom(page, page+pageClusters)
	for i, owned := range snapshot.owned {
		if !l.owns(i) {
			l.set(i, owned, snapshot.data[i])
			delete(snapshot.data, i)
		}
	}
	l.whole = max(l.whole, snapshot.whole)
	if short {
		l.short = snapshot.clusters
	}
}

// reload is what loading makes of a short extent page: a smaller volume, or none if a later page follows.
func (l *lvol) reload() (loaded bool) {
	if l.short == 0 {
		return true
	}
	end := (l.short/pageClusters + 1) * pageClusters
	if l.ownsFrom(end, l.clusters) {
		return false
	}
	pages := (l.clusters + pageClusters - 1) / pageClusters
	l.clusters, l.short = min(l.clusters, pages*pageClusters-(end-l.short)), 0
	return true
}

// withVolume runs do on the logical volume behind a namespace.
func (h *Host) withVolume(nsid uint32, do func(*lvol)) error {
	h.server.mu.Lock()
	defer h.server.mu.Unlock()
	switch n := h.sub.namespace(nsid); {
	case h.leaving, h.ended:
		return ErrDisconnected
	case n == nil, n.bdev.lvol == nil:
		return ErrInvalidNamespace
	default:
		do(n.bdev.lvol)
		return nil
	}
}

// WriteAt writes one block of a logical volume. Unlike Write it has a place, and takes a cluster.
func (h *Host) WriteAt(nsid uint32, offset uint64, text string) error {
	return h.withVolume(nsid, func(l *lvol) {
		i := offset / l.store.cluster
		if !l.owns(i) {
			l.allocate(i)
			l.allocated++
		}
		if l.data[i] == nil {
			short := l.short
			l.set(i, true, blocks{})
			l.short = short
		}
		l.data[i][offset%l.store.cluster] = text
	})
}

// Discard deallocates the whole clusters in a range of bytes of a logical volume. A thin one that has
// no snapshot gives them back to the store, cleared or not.
func (h *Host) Discard(nsid uint32, offset, length uint64) error {
	return h.withVolume(nsid, func(l *lvol) {
		st := l.store
		for i := st.clusters(offset); i < (offset+length)/st.cluster; i++ {
			if st.base.unmapZeroes {
				delete(l.data, i)
			}
			if l.owns(i) && l.thin && l.parent == nil {
				st.leave(l.data[i])
				l.set(i, false, nil)
				l.allocated--
			}
		}
	})
}

// Contents returns the blocks of a logical volume that are not zero, by their offsets.
func (h *Host) Contents(nsid uint32) (map[uint64]string, error) {
	all := map[uint64]string{}
	return all, h.withVolume(nsid, func(l *lvol) {
		for _, i := range l.written() {
			if from := l.holder(i); from != nil {
				for at, text := range from.data[i] {
					all[i*l.store.cluster+at] = text
				}
			}
		}
	})
}
