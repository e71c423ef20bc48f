package ledger

import (
	"slices"
	"strconv"
	"testing"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// filled is a Ledger that has placed so many partitions on drive d1, one after the other.
func filled(t *testing.T, n int) (*Ledger, []v1alpha1.NVMePartition) {
	t.Helper()
	l := newLedger(fixed, int64(n)*unit)
	var all []v1alpha1.NVMePartition
	for i := range n {
		p := aPartition("p"+strconv.Itoa(i), unit)
		p = placed(p, mustPlace(t, l, p), "2")
		l.volumeSeen(p)
		all = append(all, *p)
	}
	return l, all
}

func TestADrivesStatusDoesNotGrowWithItsPartitions(t *testing.T) {
	l, all := filled(t, 100)
	plan, _ := planOf(l, "d1")
	if status := plan.Device.Status; len(status.Reservations) != 1 || status.Tally.Count != 99 || plan.Due {
		t.Errorf("%d reservations, tally %+v, due %v: want the last listed, the others counted, and no write", len(status.Reservations), status.Tally, plan.Due)
	}
	l.volumeGone(&all[0])
	if plan, _ := planOf(l, "d1"); !plan.Due || plan.Unconfirmed {
		t.Errorf("plan %+v after a deletion: an own tally needs no question", plan)
	}
}

func TestTheTallyOfAnotherManagerIsDoubtedUntil(t *testing.T) {
	first, all := filled(t, 3)
	device := reserve(t, first, "d1")
	behind := func(t *testing.T) (*Ledger, drivePlan) {
		t.Helper()
		l := newLedger(fixed, 3*unit)
		l.accountSeen(device)
		l.volumeSeen(&all[0])
		l.volumeSeen(&all[1])
		mustDecide(t, l, aPartition("late", unit))
		plan, _ := planOf(l, "d1")
		if plan.Due || !plan.Unconfirmed || l.Confirm(plan.Device, all) {
			t.Fatalf("plan %+v gives away the space of a partition that was not seen", plan)
		}
		return l, plan
	}
	t.Run("the watch has shown the rest", func(t *testing.T) {
		l, _ := behind(t)
		l.volumeSeen(&all[2])
		if plan, _ := planOf(l, "d1"); plan.Unconfirmed || plan.Due || len(plan.Reservations) > 0 {
			t.Errorf("plan %+v, want a full drive", plan)
		}
	})
	t.Run("the rest is known to be gone", func(t *testing.T) {
		l, plan := behind(t)
		confirmed := l.Confirm(plan.Device, all[:2])
		if plan, _ := planOf(l, "d1"); !confirmed || !plan.Due || plan.Tally.Count != 2 || len(plan.Reservations) != 1 {
			t.Errorf("confirmed %v, plan %+v: want its space given", confirmed, plan)
		}
	})
}

func TestADeletionLeavesTheTallyAlsoWhenItFreesNothing(t *testing.T) {
	l, all := filled(t, 2)
	all[1].Spec.Size = 9 * unit // asks to grow beyond the drive
	l.volumeSeen(&all[1])
	reserve(t, l, "d1")
	told := changes(l)
	l.volumeGone(&all[0])
	if plan, _ := planOf(l, "d1"); !plan.Due || !slices.Contains(told.Accounts, drive("d1")) {
		t.Errorf("due %v, told of devices %v: want d1 to be written", plan.Due, told.Accounts)
	}
}
