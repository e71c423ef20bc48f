package placement

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Plan is what the status of a device should say.
type Plan struct {
	// Device is the state of the device that the plan was made from. The plan
	// holds under its resourceVersion alone. It must not be changed.
	Device *v1alpha1.NVMeDevice
	// Reservations are of the partitions that are about to be placed on the drive, and
	// Tally stands for those that are.
	Reservations []v1alpha1.Reservation
	Tally        v1alpha1.Tally
	// Free is the space in bytes that is left; nil for a drive that is not
	// claimed, and so gives nothing.
	Free *int64
	// Due is true when the plan has to be written. That reservations could move to the
	// allocation summary is not worth a write.
	Due bool
	// Unconfirmed is true when the device's allocation summary may include a partition that the Ledger
	// has not seen. Nothing is due until Ledger.Confirm has ruled that out.
	Unconfirmed bool
}

// Applied is the device as the plan wants it.
func (p Plan) Applied() *v1alpha1.NVMeDevice {
	d := p.Device.DeepCopy()
	d.Status.Reservations, d.Status.Tally, d.Status.FreeCapacity = p.Reservations, p.Tally, p.Free
	return d
}

// Plan makes the plan for a device; false when there is no such device.
func (l *Ledger) Plan(device string) (Plan, bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	d := l.devices[device]
	if d == nil {
		return Plan{}, false
	}
	plan := Plan{Device: d}
	if d.Status.ClaimRef != nil {
		plan.Free = ptr.To(l.freeOf(d))
	}
	var placed, unlisted summary
	standing := 0 // of the device's reservations
	l.each(d, func(a *assignment) {
		uid := a.partition.UID
		if _, listed := l.reservedOn[string(uid)][device]; listed {
			standing++
		} else if l.placed[uid] != nil {
			unlisted.add(uid)
		}
		if l.placed[uid] != nil {
			placed.add(uid)
			return
		}
		plan.Reservations = append(plan.Reservations, v1alpha1.Reservation{ObjectReference: a.partition, Size: a.Size, TargetBackend: a.Backend, VolumeManager: a.VolumeManager})
	})
	slices.SortFunc(plan.Reservations, func(a, b v1alpha1.Reservation) int { return cmp.Compare(a.UID, b.UID) })
	plan.Tally = placed.sum()

	agrees := unlisted.sum() == d.Status.Tally
	if agrees {
		l.seen[device] = d.Status.Tally
	}
	plan.Unconfirmed = l.seen[device] != d.Status.Tally
	plan.Due = !plan.Unconfirmed &&
		(!agrees || standing < len(d.Status.Reservations) || len(l.decidedFor[device]) > 0 || !ptr.Equal(d.Status.FreeCapacity, plan.Free))
	return plan, true
}

// Confirm confirms a plan if the Ledger has seen all these partitions, which are
// those that the API server had on the drive after the plan was made. False says that the
// watch is behind.
func (l *Ledger) Confirm(plan Plan, there []v1alpha1.NVMePartition) (confirmed bool) {
	l.apply(func() Change {
		for i := range there {
			if l.placed[there[i].UID] == nil {
				return Change{}
			}
		}
		confirmed, l.seen[plan.Device.Name] = true, plan.Device.Status.Tally
		return Change{Reserve: []string{plan.Device.Name}}
	})
	return confirmed
}

// summary sums up partitions, in any order.
type summary struct {
	count  int32
	digest uint64
}

func (t *summary) add(partition types.UID) {
	hash := sha256.Sum256([]byte(partition))
	t.count++
	t.digest ^= binary.BigEndian.Uint64(hash[:])
}

func (t *summary) sum() v1alpha1.Tally {
	if t.count == 0 {
		return v1alpha1.Tally{}
	}
	return v1alpha1.Tally{Count: t.count, Digest: strconv.FormatUint(t.digest, 16)}
}
