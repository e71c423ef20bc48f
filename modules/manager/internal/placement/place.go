package placement

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Attempt is what to do with an unplaced partition. All is empty when nothing is
// to be done now: it is placed, or its reservation is on the way, and an event
// will tell.
type Attempt struct {
	// Placement is reserved and to be written.
	Placement *Placement
	// Refusal says why nothing can hold the partition.
	Refusal string
}

// Place reports what to do with an unplaced partition. One that no drive reserves
// for gets a decision, which counts from then on in this process and is told as
// Change.Reserve; once its reservation is made, the partition is told as
// Change.Decide, and Place returns the placement. The snapshot is the one that the
// partition is made of, nil when there is none.
func (l *Ledger) Place(p *v1alpha1.NVMePartition, snapshot *v1alpha1.Snapshot) Attempt {
	var attempt Attempt
	l.apply(func() Change {
		if l.placed[p.UID] != nil || l.decided[p.UID] != nil || l.sent[p.UID] == p.ResourceVersion && p.ResourceVersion != "" {
			return Change{}
		}
		if reserved := l.reservedOn.names(string(p.UID)); len(reserved) > 0 {
			attempt.Placement, attempt.Refusal = l.reserved(p, l.devices[reserved[0]])
			return Change{}
		}
		request, refusal := l.request(p, snapshot)
		if refusal == "" {
			now := l.clock()
			if placement, found := Decide(now, request, l.snapshot); found {
				delete(l.waiting, p.UID)
				l.decide(&decision{device: placement.Device, assignment: assignment{
					partition: v1alpha1.ObjectReference{Namespace: p.Namespace, Name: p.Name, UID: p.UID}, claim: placement.Claim.UID,
					Share: eligibility.Share{Backend: request.Backend, VolumeManager: request.VolumeManager, Size: request.Size, Uncarved: request.Size},
				}})
				change := l.rebuildDrive(l.devices[placement.Device])
				change.Reserve = append(change.Reserve, placement.Device)
				return change
			}
			refusal = Message(request, Explain(now, request, l.snapshot))
		}
		attempt.Refusal = refusal
		l.waiting[p.UID] = client.ObjectKeyFromObject(p)
		return Change{}
	})
	return attempt
}

// reserved is the placement of a partition on the device that reserves for it. A
// reservation of a partition that exists is never undone, because whoever made
// it may be about to place the partition; it is carried out, by whoever comes
// first.
func (l *Ledger) reserved(p *v1alpha1.NVMePartition, device *v1alpha1.NVMeDevice) (*Placement, string) {
	at := slices.IndexFunc(device.Status.Reservations, func(r v1alpha1.Reservation) bool { return r.UID == p.UID })
	switch size := device.Status.Reservations[at].Size; {
	case device.Status.ClaimRef == nil:
		return nil, fmt.Sprintf("drive %s is reserved for it, and is not claimed any more", device.Name)
	case size < eligibility.Rounded(p.Spec.Size):
		return nil, fmt.Sprintf("drive %s is reserved for it with %d bytes, and it asks for %d now", device.Name, size, p.Spec.Size)
	}
	return &Placement{DriveID: driveOf(device), Device: device.Name, Claim: *device.Status.ClaimRef}, ""
}

// request is what a partition asks for, or why it cannot be had.
func (l *Ledger) request(p *v1alpha1.NVMePartition, snapshot *v1alpha1.Snapshot) (Request, string) {
	request := Request{Size: eligibility.Rounded(p.Spec.Size), Backend: p.Spec.TargetBackend, VolumeManager: eligibility.ShareOf(p).VolumeManager, Transport: p.Spec.Transport}
	if p.Spec.Topology != nil {
		request.Topology = *p.Spec.Topology
	}
	source := p.GetSource().Volume
	if of := p.GetSource().Snapshot; of != nil {
		if snapshot == nil || v1alpha1.OriginalUID(snapshot) != of.UID {
			return request, fmt.Sprintf("there is no Snapshot %s with UID %s", of.Name, of.UID)
		}
		source = &snapshot.Spec.Source // which stays as long as its snapshots
	}
	switch {
	case source == nil:
	case source.Kind != v1alpha1.KindNVMePartition:
		return request, fmt.Sprintf("a drive cannot hold a copy of %s %s", source.Kind, source.Name)
	case l.placed[l.objectUID(source.UID)] == nil:
		return request, fmt.Sprintf("source NVMePartition %s/%s is not placed", source.Namespace, source.Name)
	default:
		request.Source = &l.placed[l.objectUID(source.UID)].drive
	}
	return request, ""
}

// Sent records that the API server took the placement of a partition that had
// this resourceVersion before. Until the watch shows it there is nothing to do.
func (l *Ledger) Sent(p types.UID, version string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.placed[p] == nil && l.pools.placed[p] == nil {
		l.sent[p] = version
	}
}

// Waiting lists the partitions that found no drive, in order of their names.
func (l *Ledger) Waiting() []client.ObjectKey {
	l.mu.Lock()
	defer l.mu.Unlock()
	keys := make([]client.ObjectKey, 0, len(l.waiting))
	for _, key := range l.waiting {
		keys = append(keys, key)
	}
	slices.SortFunc(keys, compareKeys)
	return keys
}

// Holder is a partition that has space on a drive, or is about to get it.
type Holder struct {
	Partition client.ObjectKey
	// Node in which the drive was when the partition was placed.
	Node string
	// Claim by which the partition is there; empty if it was restored, and takes any claim.
	Claim types.UID
}

// Uses reports whether the partition is on its drive by this claim.
func (h Holder) Uses(claim types.UID) bool { return h.Claim == claim || h.Claim == "" }

// Holders lists the partitions on the drives with this serial number, in order
// of their names.
func (l *Ledger) Holders(serial string) []Holder {
	l.mu.Lock()
	defer l.mu.Unlock()
	var holders []Holder
	known := map[string]bool{}
	for _, name := range l.bySerial.names(serial) {
		device := l.devices[name]
		known[device.Spec.NodeName] = true
		l.each(device, func(a *assignment) { holders = append(holders, Holder{a.key(), device.Spec.NodeName, a.claim}) })
	}
	for _, node := range l.placedIn.names(serial) {
		if known[node] {
			continue
		}
		for _, at := range l.byDrive[DriveID{node, serial}] {
			holders = append(holders, Holder{at.key(), node, at.claim})
		}
	}
	slices.SortFunc(holders, func(a, b Holder) int { return compareKeys(a.Partition, b.Partition) })
	return holders
}

// CloseClaim keeps new volumes away from a claim's drive from now on.
func (l *Ledger) CloseClaim(claim *v1alpha1.NVMeDeviceClaim) {
	l.apply(func() Change {
		l.closed[claim.UID] = true
		return l.rebuildSerial(claim.Spec.SerialNumber)
	})
}

// NodeSpace is the space in bytes left on the claimed drives of a node.
func (l *Ledger) NodeSpace(node string) int64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	var sum int64
	if at, known := l.position(node); known {
		for i := range l.snapshot[at].Drives {
			if d := &l.snapshot[at].Drives[i]; d.Claim.UID != "" {
				sum += d.Free
			}
		}
	}
	return sum
}

// Everything is the change from knowing nothing to what the Ledger knows.
func (l *Ledger) Everything() Change {
	l.mu.Lock()
	defer l.mu.Unlock()
	return Change{
		Devices: slices.Collect(maps.Keys(l.devices)), Nodes: slices.Collect(maps.Keys(l.nodes)), Owners: slices.Collect(maps.Keys(l.owners)),
	}
}

func keyOf(ref v1alpha1.ObjectReference) client.ObjectKey {
	return client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}
}

func compareKeys(a, b client.ObjectKey) int {
	return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
}
