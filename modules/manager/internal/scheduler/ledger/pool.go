package ledger

import (
	"cmp"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/scheduler"
)

// poolBook is the book of a node's pools. A pool's free capacity is that of its published sample,
// less what the sample does not contain.
type poolBook struct{ owner *v1alpha1.StorageNode }

func (b poolBook) object() client.Object { return b.owner }

func (b poolBook) id() Account { return Account{v1alpha1.KindVolume, b.owner.Name} }

func (b poolBook) node() string { return b.owner.Name }

func (b poolBook) locations() (all []model.Location) {
	for _, guid := range b.owner.Spec.AuthoritativePoolGUIDs {
		all = append(all, model.Location{Node: b.node(), Pool: guid})
	}
	return all
}

func (b poolBook) reservations() (all []*hold) {
	for _, r := range b.owner.Status.Reservations {
		ref := v1alpha1.VolumeReference{Kind: v1alpha1.KindVolume, Name: r.Name, UID: r.UID}
		all = append(all, &hold{volume: &volume{ref: ref}, at: model.Location{Node: b.node(), Pool: r.PoolGUID}, Share: eligibility.Share{Size: r.Size}})
	}
	return all
}

// sample is the published sample of a pool. Without one the pool is not ready.
func (b poolBook) sample(guid v1alpha1.PoolGUID) *v1alpha1.PoolStatus {
	for i := range b.owner.Status.Pools {
		if p := &b.owner.Status.Pools[i]; p.GUID == guid {
			return p
		}
	}
	return &v1alpha1.PoolStatus{GUID: guid}
}

// charge is the part of a hold that the sample does not contain. A volume reports an expansion only
// after a sample with it was published.
func (b poolBook) charge(h *hold) int64 {
	sample, bytes := b.sample(h.at.Pool), h.Uncarved
	if h.accounted == 0 || h.accounted > sample.SampleGeneration {
		bytes = h.Size
	}
	return capacity.ThinShare(bytes, eligibility.Overcommit(sample, h.thin))
}

func (b poolBook) placement(reservation *hold) (*Placement, string) {
	return &Placement{Location: reservation.at, Domain: b.owner.Spec.NetworkDomain}, ""
}

// pending returns the reservations that the holds need, and the sum of their bytes for each pool.
func (b poolBook) pending(holds []*hold) (all []v1alpha1.PoolReservation, bytes map[v1alpha1.PoolGUID]int64) {
	bytes = map[v1alpha1.PoolGUID]int64{}
	for _, h := range holds {
		if size := b.charge(h); size > 0 {
			all = append(all, v1alpha1.PoolReservation{PoolGUID: h.at.Pool, Name: h.ref.Name, UID: h.ref.UID, Size: size})
			bytes[h.at.Pool] = capacity.Sum(bytes[h.at.Pool], size)
		}
	}
	return all, bytes
}

func (b poolBook) describe(l *Ledger, holds []*hold) (all []*scheduler.Candidate) {
	reservations, taken := b.pending(holds)
	for _, at := range b.locations() {
		sample := b.sample(at.Pool)
		all = append(all, &scheduler.Candidate{
			Location: at, Name: string(at.Pool), Degraded: sample.Degraded, Refusal: eligibility.Pool(b.owner, sample, len(l.medium(at).accounts) > 1),
			Store: &scheduler.Pool{
				Name: sample.Name, FreeBytes: max(0, sample.FreeBytes-taken[at.Pool]),
				OvercommitRatio: eligibility.Overcommit(sample, true), Full: len(reservations) >= v1alpha1.MaxReservations,
			},
		})
	}
	return all
}

func (b poolBook) fits(holds []*hold) bool {
	reservations, taken := b.pending(holds)
	return len(reservations) <= v1alpha1.MaxReservations && !slices.ContainsFunc(holds, func(h *hold) bool {
		sample := b.sample(h.at.Pool)
		return h == h.decided && (eligibility.Pool(b.owner, sample, false) != "" || taken[h.at.Pool] > sample.FreeBytes)
	})
}

func (b poolBook) plan(_ *account, holds []*hold) Plan {
	wanted := b.owner.DeepCopy()
	wanted.Status.Reservations, _ = b.pending(holds)
	slices.SortFunc(wanted.Status.Reservations, func(x, y v1alpha1.PoolReservation) int { return cmp.Compare(x.UID, y.UID) })
	return Plan{Base: b.owner, Wanted: wanted, Due: !slices.Equal(b.owner.Status.Reservations, wanted.Status.Reservations)}
}
