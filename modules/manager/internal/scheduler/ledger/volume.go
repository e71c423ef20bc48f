package ledger

import (
	"cmp"
	"math"

	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// volume is what the Ledger knows of an NVMePartition or a Volume.
type volume struct {
	// ref has the UID of the object, also if it was restored.
	ref v1alpha1.VolumeReference
	// A volume is decided by this process, then reserved by an account, then placed. Two managers
	// may reserve it in different accounts.
	decided  *hold
	reserved []*hold
	placed   *hold
	// sent is the resourceVersion that its placement has replaced, until the watch shows that.
	sent string
	// watched is true while its object is known to exist. gone is true if it is known not to, and
	// reservations for it remain.
	watched, gone bool
	membership
}

// hold is the capacity that a volume has, or is about to get, at one location.
type hold struct {
	*volume
	at model.Location
	// account has the reservation or the decision; nil for a placement.
	account *account
	// claim is that of the drive; empty on a pool, and for a restored partition.
	claim types.UID
	eligibility.Share
	// thin volumes take only a part of their size from a pool.
	thin bool
	// accounted is the generation of the first sample of its pool that contains it, or 0.
	accounted int64
}

// holdOf reads what a volume takes where it is, or will be, placed. A volume that was asked to expand
// takes its new size.
func holdOf(s v1alpha1.Slice) *hold {
	v, pooled := s.(*v1alpha1.Volume)
	if !pooled {
		p := s.(*v1alpha1.NVMePartition)
		h := &hold{at: model.StorageOf(p).Location, Share: eligibility.ShareOf(p)}
		if p.Spec.ClaimRef != nil && !v1alpha1.Restored(p) && !v1alpha1.AwaitsHandle(p) {
			h.claim = p.Spec.ClaimRef.UID
		}
		return h
	}
	h := &hold{at: model.StorageOf(v).Location, thin: v.Spec.Thin, accounted: v.Status.AccountedGeneration}
	// An imported volume is in every sample.
	if v.Status.State != v1alpha1.VolumeDestroyed && !v.IsImported() {
		h.Size = zvolSize(max(v.Spec.Capacity, v.Status.ActualCapacity), v.Spec.VolBlockSize)
		h.Uncarved = h.Size
		if v.Status.ActualCapacity > 0 {
			h.Uncarved -= zvolSize(v.Status.ActualCapacity, v.Spec.VolBlockSize)
		}
	}
	return h
}

// zvolSize is what a zvol takes in bytes, and a dataset at most. A size that cannot be computed takes
// everything, so that a mistake never looks like free capacity.
func zvolSize(bytes int64, blockSize int32) int64 {
	size, err := capacity.Zvol(bytes, int64(blockSize))
	if err != nil {
		return math.MaxInt64
	}
	return size
}

// location is where the volume is, or is most likely to go; nil if nothing is decided.
func (v *volume) location() *model.Location {
	switch {
	case v.placed != nil:
		return &v.placed.at
	case len(v.reserved) > 0:
		return &v.reserved[0].at
	case v.decided != nil:
		return &v.decided.at
	}
	return nil
}

// volume returns the record of a volume, which it creates if necessary.
func (l *Ledger) volume(ref v1alpha1.VolumeReference) *volume {
	if l.volumes[ref.UID] == nil {
		l.volumes[ref.UID] = &volume{ref: ref}
	}
	return l.volumes[ref.UID]
}

// watch returns the record of a volume whose object was read.
func (l *Ledger) watch(s v1alpha1.Slice) *volume {
	ref := s.GetReference()
	if ref.UID != s.GetUID() {
		l.restored[ref.UID], ref.UID = s.GetUID(), s.GetUID()
	}
	v := l.volume(ref)
	v.watched = true
	l.join(v, membershipOf(s))
	return v
}

// volumeSeen records a placement. Only the watch reports one, so a stale read never undoes it.
func (l *Ledger) volumeSeen(s v1alpha1.Slice) {
	l.apply(func() {
		v := l.watch(s)
		if s.GetTargetNode() == "" {
			return
		}
		h := holdOf(s)
		h.volume, v.sent = v, ""
		if v.placed != nil && *v.placed == *h {
			return
		}
		delete(l.waiting, v.ref.UID)
		l.setPlacement(v, h)
	})
}

func (l *Ledger) volumeGone(s v1alpha1.Slice) {
	l.apply(func() {
		delete(l.restored, v1alpha1.OriginalUID(s))
		l.forget(s.GetUID())
	})
}

// Gone records that the object with this UID does not exist any more.
func (l *Ledger) Gone(uid types.UID) { l.apply(func() { l.forget(uid) }) }

func (l *Ledger) forget(uid types.UID) {
	v := l.volumes[uid]
	if v == nil {
		return
	}
	v.watched, v.gone = false, true
	delete(l.waiting, uid)
	l.join(v, membership{})
	l.setPlacement(v, nil)
	l.tidy(v)
}

// tidy drops a record that nothing refers to.
func (l *Ledger) tidy(v *volume) {
	if !v.watched && len(v.reserved) == 0 {
		delete(l.volumes, v.ref.UID)
	}
}

// setPlacement replaces a volume's placement; nil means that it is gone. Its decision and its
// reservations stop counting.
func (l *Ledger) setPlacement(v *volume, h *hold) {
	old := v.placed
	if old != nil {
		delete(l.medium(old.at).placed, v.ref.UID)
	}
	v.placed = h
	if h != nil {
		l.medium(h.at).placed[v.ref.UID] = h
	}
	l.undecide(v)
	if old != nil && (h == nil || old.at != h.at) {
		if old.at.Serial != "" {
			l.change.Released = append(l.change.Released, old.at.Serial)
		}
		l.refreshMedium(old.at)
	}
	if h != nil {
		l.change.Reasons = true // it may be the source that a copy waits for
		l.refreshMedium(h.at)
	}
	for _, r := range v.reserved {
		l.refresh(r.account)
	}
}

// locate returns the placement of the volume with this original UID, or nil.
func (l *Ledger) locate(original types.UID) *model.Location {
	if v := l.volumes[cmp.Or(l.restored[original], original)]; v != nil && v.placed != nil {
		return &v.placed.at
	}
	return nil
}
