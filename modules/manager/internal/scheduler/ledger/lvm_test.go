package ledger

import (
	"strings"
	"testing"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestADriveIsReservedForOneVolumeManager(t *testing.T) {
	const size = 100 << 30
	l, thin := newLedger(fixed, size), aPartition("thin", 2*size)
	thin.Spec.VolumeManager = v1alpha1.VolumeManagerLVMThin
	refused := func(p *v1alpha1.NVMePartition, want eligibility.Reason) {
		t.Helper()
		if attempt := l.Place(p, nil); !strings.Contains(attempt.Refusal, string(want)) {
			t.Fatalf("%s: %+v, want %q", p.Name, attempt, want)
		}
	}
	woken := 0
	l.Subscribe(func(c Change) {
		if c.Room {
			woken++
		}
	})
	refused(thin, eligibility.NoVolumeManager)
	node := aNode("n1")
	node.Spec.VolumeManagers = []v1alpha1.VolumeManager{v1alpha1.VolumeManagerLVMThin}
	l.nodeSeen(node)
	refused(thin, eligibility.NoSpace)
	device := aDevice("d1", "n1", size)
	device.Status.OvercommitRatio = 2.5
	l.accountSeen(device)
	if woken != 2 {
		t.Errorf("waiting volumes were woken %d times, want by the node and by the ratio", woken)
	}

	// Another manager knows only the reservation.
	reserved := reserve(t, l, mustDecide(t, l, thin))
	l = newLedger(fixed, size)
	l.accountSeen(reserved)
	refused(aPartition("partition", unit), eligibility.OtherVolumeManager)
	if got := free(t, l, "d1"); got != size/2 {
		t.Errorf("%d bytes are free, want %d", got, size/2)
	}
}
