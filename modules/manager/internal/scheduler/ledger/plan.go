package ledger

import (
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Plan is what the status of an account's object should say.
type Plan struct {
	// Base is the state that the plan was made from, and must not be modified. Wanted may be written
	// only under its resourceVersion.
	Base, Wanted client.Object
	// Due is true if Wanted has to be written.
	Due bool
	// Unconfirmed is true if a drive's allocation summary may include a partition that the Ledger has
	// not seen. Nothing is due until Confirm has ruled that out.
	Unconfirmed bool
}

// Plan returns the plan of an account; false if there is no such object.
func (l *Ledger) Plan(id Account) (Plan, bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	a := l.accounts[id]
	if a == nil {
		return Plan{}, false
	}
	return a.plan(a, l.holds(a)), true
}

// Unsettled lists the volumes that an account reserves for, and that are not known to be placed or gone.
func (l *Ledger) Unsettled(id Account) (volumes []v1alpha1.VolumeReference) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if a := l.accounts[id]; a != nil {
		for _, h := range a.reserved {
			if h.unsettled() {
				volumes = append(volumes, h.ref)
			}
		}
	}
	return volumes
}

// Wrote records the API server's answer to the write of a plan. The caller must not modify it afterwards.
func (l *Ledger) Wrote(o client.Object) {
	l.apply(func() {
		b := bookOf(o)
		a := l.accounts[b.id()]
		if a == nil || a.object().GetUID() != o.GetUID() {
			return
		}
		if drive, ok := b.(driveBook); ok {
			a.confirmed = drive.device.Status.Tally
		}
		l.learn(b)
	})
}

// Confirm confirms the allocation summary of a plan's Base. The partitions are those that the API server
// had on the drive after the plan was made. It returns false if the watch has not shown all of them.
func (l *Ledger) Confirm(base *v1alpha1.NVMeDevice, there []v1alpha1.NVMePartition) (confirmed bool) {
	l.apply(func() {
		for i := range there {
			if v := l.volumes[there[i].UID]; v == nil || v.placed == nil {
				return
			}
		}
		confirmed = true
		if a := l.accounts[bookOf(base).id()]; a != nil {
			a.confirmed, l.change.Reserve = base.Status.Tally, append(l.change.Reserve, a.id())
		}
	})
	return confirmed
}
