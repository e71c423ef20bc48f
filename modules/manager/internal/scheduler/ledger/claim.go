package ledger

import (
	"cmp"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

type claim struct {
	*v1alpha1.NVMeDeviceClaim
	// closed is true once its release has begun, which the watch may not show yet.
	closed bool
}

func (l *Ledger) claimSeen(o *v1alpha1.NVMeDeviceClaim) { l.setClaim(o, false) }

// CloseClaim keeps new volumes away from a claim's drive from now on.
func (l *Ledger) CloseClaim(o *v1alpha1.NVMeDeviceClaim) { l.setClaim(o, true) }

func (l *Ledger) setClaim(o *v1alpha1.NVMeDeviceClaim, closed bool) {
	l.apply(func() {
		old := l.claims[o.UID]
		l.claims[o.UID] = &claim{o, closed || old != nil && old.closed}
		l.refreshMedium(model.Location{Serial: o.Spec.SerialNumber})
	})
}

func (l *Ledger) claimGone(o *v1alpha1.NVMeDeviceClaim) {
	l.apply(func() {
		delete(l.claims, o.UID)
		l.refreshMedium(model.Location{Serial: o.Spec.SerialNumber})
	})
}

// Holder is a partition that has capacity on a drive, or is about to get it.
type Holder struct {
	Partition client.ObjectKey
	// Node is where the drive was when the partition was placed.
	Node string
	// Claim is the one by which the partition is there; empty if it was restored, and takes any claim.
	Claim types.UID
}

// Uses reports whether the partition is on its drive by this claim.
func (h Holder) Uses(claim types.UID) bool { return h.Claim == claim || h.Claim == "" }

// Holders lists the partitions on the drives with this serial number, in the order of their names.
func (l *Ledger) Holders(serial string) (holders []Holder) {
	l.mu.Lock()
	defer l.mu.Unlock()
	m := l.media[model.Location{Serial: serial}]
	if m == nil {
		return nil
	}
	holds := slices.Collect(maps.Values(m.placed))
	for _, a := range m.accounts {
		holds = append(holds, slices.DeleteFunc(l.holds(a), func(h *hold) bool { return h.account == nil })...)
	}
	for _, h := range holds {
		holders = append(holders, Holder{client.ObjectKey{Namespace: h.ref.Namespace, Name: h.ref.Name}, h.at.Node, h.claim})
	}
	slices.SortFunc(holders, func(a, b Holder) int {
		return cmp.Or(cmp.Compare(a.Partition.Namespace, b.Partition.Namespace), cmp.Compare(a.Partition.Name, b.Partition.Name))
	})
	return holders
}
