package ledger

import (
	"cmp"
	"fmt"
	"slices"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/scheduler"
)

// Objects are those that a Ledger watches, as they were listed once.
type Objects struct {
	Devices []v1alpha1.NVMeDevice
	Claims  []v1alpha1.NVMeDeviceClaim
	Targets []v1alpha1.RDMAStorageNode
	Owners  []v1alpha1.StorageNode
	Leases  []coordinationv1.Lease
	Volumes []v1alpha1.Slice
}

// Preview is a Ledger in which volumes can be moved on trial. It writes nothing, and is not safe for concurrent use.
type Preview struct{ ledger *Ledger }

// NewPreview returns the Preview of these objects, which it does not modify.
func NewPreview(o Options, objects Objects) Preview {
	l := New(o)
	// Volumes come first, so that each account sums them up only a few times.
	for _, v := range objects.Volumes {
		l.volumeSeen(v)
	}
	each(objects.Targets, l.nodeSeen)
	each(objects.Devices, func(d *v1alpha1.NVMeDevice) { l.accountSeen(d) })
	each(objects.Owners, func(o *v1alpha1.StorageNode) { l.accountSeen(o) })
	each(objects.Claims, l.claimSeen)
	each(objects.Leases, l.leaseSeen)
	return Preview{l}
}

func each[T any](all []T, seen func(*T)) {
	for i := range all {
		seen(&all[i])
	}
}

// Usage is how much of a drive or pool is promised to volumes, in bytes. The total of a pool leaves out what others store there.
type Usage struct{ Used, Total int64 }

// Store is a claimed drive or a declared pool.
type Store struct {
	scheduler.Place
	Usage
}

// Stores lists all that have any capacity, by node and ID. A Move or a Release outdates them.
func (p Preview) Stores() (all []Store) {
	for _, a := range p.ledger.accounts {
		for _, c := range a.candidates {
			if s := p.store(a, c); s.Total > 0 && c.Refusal != eligibility.DriveUnclaimed {
				all = append(all, s)
			}
		}
	}
	slices.SortFunc(all, func(a, b Store) int { return cmp.Or(cmp.Compare(a.Node, b.Node), cmp.Compare(a.ID(), b.ID())) })
	return all
}

func (p Preview) store(a *account, c *scheduler.Candidate) Store {
	s, holds := Store{Place: scheduler.Place{Candidate: c, On: p.ledger.nodeNamed(c.Node)}}, p.ledger.holds(a)
	if b, drive := a.book.(driveBook); drive {
		load, manager := b.load(holds), v1alpha1.VolumeManagerPartition
		if len(load.VolumeManagers) > 0 {
			manager = load.VolumeManagers[0]
		}
		s.Usage = Usage{load.Used, eligibility.Capacity(b.device, manager)}
		return s
	}
	for _, h := range holds {
		if h.at == c.Location {
			s.Used = capacity.Sum(s.Used, s.takes(h))
		}
	}
	s.Total = capacity.Sum(s.Used, c.Free(nil))
	return s
}

// takes is how many bytes of the store a hold uses.
func (s Store) takes(h *hold) int64 {
	if pool, ok := s.Store.(*scheduler.Pool); ok && h.thin {
		return capacity.ThinShare(h.Size, pool.OvercommitRatio)
	}
	return h.Size
}

// Trial is the replacement of one placed volume, until the Preview changes.
type Trial struct {
	*scheduler.Request
	preview Preview
	old     *volume
	next    *hold
}

// Try asks for the replacement of a placed volume by an unplaced one, which takes its place in its groups.
func (p Preview) Try(old, next v1alpha1.Slice) (*Trial, error) {
	l := p.ledger
	t := &Trial{preview: p, old: l.volumes[old.GetUID()], next: holdOf(next)}
	if t.old == nil || t.old.placed == nil {
		return nil, fmt.Errorf("volume %s is not placed", old.GetName())
	}
	groups := t.old.membership
	t.next.volume = &volume{ref: t.old.ref, membership: groups}
	r, err := l.request(next, t.next)
	if err != nil {
		return nil, err
	}
	l.join(t.old, membership{})
	l.addGroups(r, t.next.volume)
	l.join(t.old, groups)
	t.Request = r
	return t, nil
}

// Frees is how many bytes the old volume has of its store.
func (t *Trial) Frees(from Store) int64 { return from.takes(t.old.placed) }

// After is the usage of a store with the replacement on it.
func (t *Trial) After(to Store) Usage {
	if d, ok := to.Store.(*scheduler.Drive); ok {
		to.Total = eligibility.Capacity(d.Device, t.VolumeManager) // a blank drive takes the layout
	}
	return Usage{capacity.Sum(to.Used, to.takes(t.next)), to.Total}
}

// Move carries out the replacement.
func (t *Trial) Move(to model.Location) {
	t.preview.release(t.old)
	t.next.volume, t.next.at = t.old, to
	t.preview.ledger.apply(func() { t.preview.ledger.setPlacement(t.old, t.next) })
}

// Release takes a volume for erased.
func (p Preview) Release(s v1alpha1.Slice) {
	if v := p.ledger.volumes[s.GetUID()]; v != nil && v.placed != nil {
		p.release(v)
		p.ledger.Gone(s.GetUID())
	}
}

// release gives a pool's sample back what it contains of the volume. A drive has no sample.
func (p Preview) release(v *volume) {
	h := v.placed
	a := p.ledger.accounts[Account{v1alpha1.KindVolume, h.at.Node}]
	if a == nil || h.at.Pool == "" {
		return
	}
	b := poolBook{a.book.(poolBook).owner.DeepCopy()}
	sample := b.sample(h.at.Pool)
	sample.FreeBytes += capacity.ThinShare(h.Size, eligibility.Overcommit(sample, h.thin)) - b.charge(h)
	a.book = b
}
