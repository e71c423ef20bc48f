package ledger

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/scheduler"
)

// driveBook is the book of a drive. Its free capacity is its size less all its partitions, in every
// namespace, including those that are being deleted.
type driveBook struct{ device *v1alpha1.NVMeDevice }

func (b driveBook) object() client.Object { return b.device }

func (b driveBook) id() Account { return Account{v1alpha1.KindNVMePartition, b.device.Name} }

func (b driveBook) node() string { return b.device.Spec.NodeName }

func (b driveBook) location() model.Location {
	return model.Location{Node: b.node(), Serial: b.device.Spec.SerialNumber}
}

func (b driveBook) locations() []model.Location { return []model.Location{b.location()} }

func (b driveBook) claimUID() types.UID {
	return ptr.Deref(b.device.Status.ClaimRef, v1alpha1.ObjectReference{}).UID
}

func (b driveBook) reservations() (all []*hold) {
	for _, r := range b.device.Status.Reservations {
		ref := v1alpha1.VolumeReference{Kind: v1alpha1.KindNVMePartition, Namespace: r.Namespace, Name: r.Name, UID: r.UID}
		all = append(all, &hold{volume: &volume{ref: ref}, at: b.location(), claim: b.claimUID(), Share: eligibility.ReservedShare(&r)})
	}
	return all
}

func (driveBook) charge(h *hold) int64 { return h.Size }

func (b driveBook) placement(*hold) (*Placement, string) {
	if b.device.Status.ClaimRef == nil {
		return nil, fmt.Sprintf("%s is reserved for it, and is not claimed any more", b.location().Medium())
	}
	return &Placement{Location: b.location(), Claim: *b.device.Status.ClaimRef}, ""
}

func (b driveBook) load(holds []*hold) eligibility.Load {
	load := eligibility.LoadOf(b.device)
	for _, h := range holds {
		load.Add(h.Share)
	}
	return load
}

// busyVolumes is the number of volumes from which a drive is busy. So is one that is half full.
const busyVolumes = 4

func (b driveBook) describe(l *Ledger, holds []*hold) []*scheduler.Candidate {
	present := 0
	for _, a := range l.medium(b.location()).accounts {
		if !eligibility.Absent(a.book.(driveBook).device) {
			present++
		}
	}
	load := b.load(holds)
	drive := &scheduler.Drive{Device: b.device, Room: eligibility.RoomOf(b.device, load)}
	if c := l.claims[b.claimUID()]; c != nil && !c.closed && c.Spec.SerialNumber == b.device.Spec.SerialNumber {
		drive.Claim = c.NVMeDeviceClaim
	}
	return []*scheduler.Candidate{{
		Location: b.location(), Name: b.device.Name, Store: drive,
		Refusal: eligibility.Drive(b.device, drive.Claim, present > 1),
		Near:    nearTo(b.device, l.node(b.node()).object),
		Blank:   len(load.Holders)+len(load.VolumeManagers) == 0 && (drive.Claim == nil || drive.Claim.Spec.Layout == ""),
		Busy:    load.Partitions >= busyVolumes || load.Used >= drive.Room.Free,
	}}
}

// nearTo lists the transports that have a portal on the NUMA node of the device, each once.
func nearTo(device *v1alpha1.NVMeDevice, node *v1alpha1.RDMAStorageNode) (near []v1alpha1.Transport) {
	if device.Spec.NUMANode == nil || node == nil {
		return nil
	}
	for i := range node.Spec.Portals {
		if p := &node.Spec.Portals[i]; ptr.Equal(p.NUMANode, device.Spec.NUMANode) && !slices.Contains(near, p.Transport) {
			near = append(near, p.Transport)
		}
	}
	return near
}

// driveSpace is the free capacity in bytes of the claimed drives among the candidates.
func driveSpace(candidates []*scheduler.Candidate) (bytes int64) {
	for _, c := range candidates {
		if d, ok := c.Store.(*scheduler.Drive); ok && d.Device.Status.ClaimRef != nil {
			bytes += d.Room.Free
		}
	}
	return bytes
}

func (b driveBook) fits(holds []*hold) bool {
	return eligibility.Fits(b.device, b.load(holds)) && !slices.ContainsFunc(holds, func(h *hold) bool { return h == h.decided && h.claim != b.claimUID() })
}

// plan lists the partitions that are about to be placed, and sums up those that are. Moving a
// reservation into that summary is not worth a write of its own.
func (b driveBook) plan(a *account, holds []*hold) Plan {
	have, wanted := &b.device.Status, b.device.DeepCopy()
	want := &wanted.Status
	want.Reservations, want.FreeCapacity, want.FreeText = nil, nil, ""
	if have.ClaimRef != nil {
		want.FreeCapacity = new(eligibility.RoomOf(b.device, b.load(holds)).Free)
		want.FreeText = capacity.Text(*want.FreeCapacity)
	}
	var placed, unlisted summary
	standing := 0 // of the device's reservations
	for _, h := range holds {
		switch {
		case a.reserved[h.ref.UID] != nil:
			standing++
		case h.placed != nil:
			unlisted.add(h.ref.UID)
		}
		if h.placed != nil {
			placed.add(h.ref.UID)
			continue
		}
		want.Reservations = append(want.Reservations, v1alpha1.Reservation{
			ObjectReference: v1alpha1.ObjectReference{Namespace: h.ref.Namespace, Name: h.ref.Name, UID: h.ref.UID},
			Size:            h.Size, TargetBackend: h.Backend, VolumeManager: h.VolumeManager,
		})
	}
	slices.SortFunc(want.Reservations, func(x, y v1alpha1.Reservation) int { return cmp.Compare(x.UID, y.UID) })
	want.Tally = placed.sum()

	agrees := unlisted.sum() == have.Tally
	if agrees {
		a.confirmed = have.Tally
	}
	differs := !agrees || standing < len(have.Reservations) || len(a.decided) > 0 || !ptr.Equal(have.FreeCapacity, want.FreeCapacity) || have.FreeText != want.FreeText
	return Plan{Base: b.device, Wanted: wanted, Due: differs && a.confirmed == have.Tally, Unconfirmed: a.confirmed != have.Tally}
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
