package ledger

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/resourceversion"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/scheduler"
)

// Account names an object whose status lists reservations: the NVMeDevice of a drive, or the
// StorageNode for all of a node's pools.
type Account struct {
	// Kind is that of the volumes that it reserves for.
	Kind v1alpha1.VolumeKind
	Name string
}

// book is one state of an account's object. It is all that differs between drives and pools. Its
// methods get the holds that count against it.
type book interface {
	object() client.Object
	id() Account
	node() string
	locations() []model.Location
	// reservations are those in its status. Each has a new volume with only the reference.
	reservations() []*hold
	// charge is the size in bytes that a reservation for the hold must have.
	charge(h *hold) int64
	// placement is what a volume with this reservation gets, or why it cannot be placed.
	placement(reservation *hold) (*Placement, string)
	describe(l *Ledger, holds []*hold) []*scheduler.Candidate
	// fits reports whether the decisions among the holds can be reserved.
	fits(holds []*hold) bool
	plan(a *account, holds []*hold) Plan
}

func bookOf(o client.Object) book {
	if device, ok := o.(*v1alpha1.NVMeDevice); ok {
		return driveBook{device}
	}
	return poolBook{o.(*v1alpha1.StorageNode)}
}

type account struct {
	book
	reserved, decided map[types.UID]*hold
	candidates        []*scheduler.Candidate
	// confirmed is a drive's last allocation summary of which every partition was seen.
	confirmed v1alpha1.Tally
}

// medium is a drive or pool in whichever node. Several accounts have it while it is moved, and
// if its identity is not unique.
type medium struct {
	accounts []*account
	placed   map[types.UID]*hold
}

func anyNode(at model.Location) model.Location {
	at.Node = ""
	return at
}

// medium returns the record of a medium, which it creates if necessary.
func (l *Ledger) medium(at model.Location) *medium {
	if at = anyNode(at); l.media[at] == nil {
		l.media[at] = &medium{placed: map[types.UID]*hold{}}
	}
	return l.media[at]
}

// refreshMedium refreshes the medium's accounts, and drops its record if that is empty.
func (l *Ledger) refreshMedium(at model.Location) {
	m := l.medium(at)
	for _, a := range m.accounts {
		l.refresh(a)
	}
	if len(m.accounts)+len(m.placed) == 0 {
		delete(l.media, anyNode(at))
	}
}

// holds lists what counts against an account, each volume once: placements, reservations and decisions.
// The reservation of a volume that is gone or placed does not count.
func (l *Ledger) holds(a *account) (all []*hold) {
	for _, at := range a.locations() {
		for _, h := range l.medium(at).placed {
			if h.at == at {
				all = append(all, h)
			}
		}
	}
	for _, h := range a.reserved {
		if h.unsettled() {
			all = append(all, h)
		}
	}
	for _, h := range a.decided {
		all = append(all, h)
	}
	return all
}

func (v *volume) unsettled() bool { return !v.gone && v.placed == nil }

func (l *Ledger) accountSeen(o client.Object) { l.apply(func() { l.learn(bookOf(o)) }) }

// learn records a state of an account's object, unless it is older than the known one.
func (l *Ledger) learn(b book) {
	a := l.accounts[b.id()]
	if a != nil && a.object().GetUID() == b.object().GetUID() && !newer(b.object().GetResourceVersion(), a.object().GetResourceVersion()) {
		return
	}
	if a != nil && a.node() != b.node() {
		l.remove(a) // its name has come back for another drive
		a = nil
	}
	var former []model.Location
	if a == nil {
		a = &account{book: b}
		n := l.node(b.node())
		l.accounts[b.id()], n.accounts = a, append(n.accounts, a)
	} else {
		former = l.unlink(a)
	}
	a.book = b
	for _, at := range b.locations() {
		m := l.medium(at)
		m.accounts = append(m.accounts, a)
	}
	l.setReservations(a, b.reservations())
	l.refreshAround(a, append(former, b.locations()...))
}

// newer reports whether version a comes after b. Versions that cannot be compared are taken as they come.
func newer(a, b string) bool {
	order, err := resourceversion.CompareResourceVersion(a, b)
	return err != nil || order > 0
}

func (l *Ledger) accountGone(o client.Object) {
	l.apply(func() {
		if a := l.accounts[bookOf(o).id()]; a != nil {
			l.remove(a)
		}
	})
}

func (l *Ledger) remove(a *account) {
	n := l.node(a.node())
	n.accounts = slices.DeleteFunc(n.accounts, func(other *account) bool { return other == a })
	delete(l.accounts, a.id())
	l.setReservations(a, nil)
	l.dropDecisions(a)
	l.refreshAround(a, l.unlink(a))
	l.change.Nodes = append(l.change.Nodes, a.node())
	l.publish(n)
}

// unlink takes an account out of its media, and returns their locations.
func (l *Ledger) unlink(a *account) []model.Location {
	for _, at := range a.locations() {
		m := l.medium(at)
		m.accounts = slices.DeleteFunc(m.accounts, func(other *account) bool { return other == a })
	}
	return a.locations()
}

// refreshAround refreshes what depends on an account's object: the accounts of these media, and for a
// StorageNode the whole node.
func (l *Ledger) refreshAround(a *account, media []model.Location) {
	if a.id().Kind == v1alpha1.KindVolume {
		l.refreshNode(l.node(a.node()))
	}
	for _, at := range slices.Compact(media) {
		l.refreshMedium(at)
	}
}

// setReservations replaces those of an account. A volume that has got one is to be placed now, whoever
// wrote it.
func (l *Ledger) setReservations(a *account, reservations []*hold) {
	before := a.reserved
	a.reserved = make(map[types.UID]*hold, len(reservations))
	for _, old := range before {
		old.reserved = slices.DeleteFunc(old.reserved, func(h *hold) bool { return h == old })
	}
	for _, h := range reservations {
		h.volume, h.account = l.volume(h.ref), a
		// In one order for all managers, so that they prefer the same one.
		h.reserved = append(h.reserved, h)
		slices.SortFunc(h.reserved, func(x, y *hold) int { return cmp.Compare(x.account.id().Name, y.account.id().Name) })
		a.reserved[h.ref.UID] = h
	}
	for _, h := range reservations {
		if before[h.ref.UID] == nil {
			l.change.Decide = append(l.change.Decide, h.ref)
		}
	}
	l.undecideAll(reservations)
	for uid, old := range before {
		if a.reserved[uid] == nil {
			if old.placed == nil {
				l.change.Decide = append(l.change.Decide, old.ref)
			}
			l.tidy(old.volume)
		}
	}
}

// undecide drops a volume's decision, if it has one.
func (l *Ledger) undecide(v *volume) { l.undecideAll([]*hold{{volume: v}}) }

// undecideAll drops the decisions of the holds' volumes. It drops all before it refreshes any account,
// which would otherwise count a volume both as decided and as reserved.
func (l *Ledger) undecideAll(holds []*hold) {
	var changed []*account
	for _, h := range holds {
		if d := h.decided; d != nil {
			delete(d.account.decided, h.ref.UID)
			h.decided, changed = nil, append(changed, d.account)
		}
	}
	for _, a := range slices.Compact(changed) {
		l.refresh(a)
	}
}

// dropDecisions has all volumes that were decided for the account decided again.
func (l *Ledger) dropDecisions(a *account) {
	for _, h := range a.decided {
		h.decided, l.change.Decide = nil, append(l.change.Decide, h.ref)
	}
	a.decided = nil
}

// refresh derives an account's candidates again, after it has dropped decisions that no longer fit.
func (l *Ledger) refresh(a *account) {
	holds := l.holds(a)
	if len(a.decided) > 0 && !a.fits(holds) {
		l.dropDecisions(a)
		holds = l.holds(a)
	}
	if len(a.decided) > 0 {
		l.change.Reserve = append(l.change.Reserve, a.id())
	}
	l.change.Accounts = append(l.change.Accounts, a.id())
	n, before := l.node(a.node()), a.candidates
	a.candidates = a.describe(l, holds)
	if driveSpace(before) != driveSpace(a.candidates) {
		l.change.Nodes = append(l.change.Nodes, a.node())
	}
	for _, c := range a.candidates {
		i := slices.IndexFunc(before, func(old *scheduler.Candidate) bool { return old.Location == c.Location })
		l.change.Room = l.change.Room || n.usable(c) && (i < 0 || before[i].Refusal != "" || c.Gained(before[i].Store))
	}
	l.publish(n)
}
