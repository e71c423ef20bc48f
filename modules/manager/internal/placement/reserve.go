package placement

import (
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/resourceversion"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Unsettled lists the reservations on a device whose partitions are not placed
// as far as the Ledger knows. Each is about to be placed, or gone.
func (l *Ledger) Unsettled(device string) []v1alpha1.ObjectReference {
	l.mu.Lock()
	defer l.mu.Unlock()
	d := l.devices[device]
	if d == nil {
		return nil
	}
	var unsettled []v1alpha1.ObjectReference
	for i := range d.Status.Reservations {
		r := &d.Status.Reservations[i]
		if _, gone := l.gone[r.UID]; !gone && l.placed[r.UID] == nil {
			unsettled = append(unsettled, r.ObjectReference)
		}
	}
	return unsettled
}

// Gone records that a partition does not exist any more.
func (l *Ledger) Gone(uid types.UID) {
	l.apply(func() Change { return l.forget(uid) })
}

// Wrote takes note of a device as the API server answered to the write of a Plan. The
// caller must not change it any more.
func (l *Ledger) Wrote(device *v1alpha1.NVMeDevice) {
	l.apply(func() Change {
		if known := l.devices[device.Name]; known == nil || known.UID != device.UID {
			return Change{}
		}
		l.seen[device.Name] = device.Status.Tally
		return l.learn(device)
	})
}

// learn takes note of a state of a device, unless it is older than the known one.
func (l *Ledger) learn(device *v1alpha1.NVMeDevice) Change {
	var before []v1alpha1.Reservation
	old := l.devices[device.Name]
	if old != nil {
		if old.UID == device.UID && !newer(device.ResourceVersion, old.ResourceVersion) {
			return Change{}
		}
		// A name may come back for another drive without an event in between.
		l.byNode.remove(old.Spec.NodeName, old.Name)
		l.bySerial.remove(old.Spec.SerialNumber, old.Name)
		before = old.Status.Reservations
	}
	l.devices[device.Name] = device
	l.byNode.add(device.Spec.NodeName, device.Name)
	l.bySerial.add(device.Spec.SerialNumber, device.Name)
	change := l.compare(device.Name, before, device.Status.Reservations)
	if old != nil && driveOf(old) != driveOf(device) {
		change.merge(l.rebuild(old.Spec.NodeName))
		change.merge(l.rebuildSerial(old.Spec.SerialNumber))
	}
	change.merge(l.rebuildSerial(device.Spec.SerialNumber))
	change.merge(l.recheck(device))
	change.Devices = append(change.Devices, device.Name)
	return change
}

// newer reports whether version a comes after b. Versions that cannot be compared
// are taken as they come.
func newer(a, b string) bool {
	order, err := resourceversion.CompareResourceVersion(a, b)
	return err != nil || order > 0
}

// compare takes note of the reservations that a device got and lost. A partition
// that got one is to be placed now, whoever reserved; what was decided for it
// is settled.
func (l *Ledger) compare(device string, before, after []v1alpha1.Reservation) Change {
	var change Change
	lost := map[types.UID]v1alpha1.ObjectReference{}
	for i := range before {
		lost[before[i].UID] = before[i].ObjectReference
	}
	for i := range after {
		ref := after[i].ObjectReference
		if _, had := lost[ref.UID]; had {
			delete(lost, ref.UID)
			continue
		}
		l.reservedOn.add(string(ref.UID), device)
		change.merge(l.undecide(ref.UID))
		change.Decide = append(change.Decide, keyOf(ref))
	}
	for uid, ref := range lost {
		l.reservedOn.remove(string(uid), device)
		if len(l.reservedOn[string(uid)]) == 0 {
			delete(l.gone, uid)
		}
		change.Decide = append(change.Decide, keyOf(ref))
	}
	return change
}

// recheck drops the decisions for a device that what is known of it now does not
// allow; the others are to be reserved.
func (l *Ledger) recheck(device *v1alpha1.NVMeDevice) Change {
	decided := l.decidedFor[device.Name]
	if len(decided) == 0 {
		return Change{}
	}
	stands := eligibility.Fits(device, l.load(device))
	for _, d := range decided {
		stands = stands && device.Status.ClaimRef != nil && device.Status.ClaimRef.UID == d.claim
	}
	if stands {
		return Change{Reserve: []string{device.Name}}
	}
	var change Change
	for uid, d := range decided {
		change.merge(l.undecide(uid))
		change.Decide = append(change.Decide, d.key())
	}
	return change
}
