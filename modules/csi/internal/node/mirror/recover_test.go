package mirror

import (
	"strings"
	"testing"
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/disk"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/policy"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// The holder crashes while a write has reached only one replica. A storage node compares the replicas before the next pod starts.
func TestAComparisonAfterACrashRaisesNoAlarm(t *testing.T) {
	for _, replicas := range []int32{2, 3} {
		for _, openBefore := range []bool{false, true} {
			scenario(t, replicas, 1, func(m *model, a, b *replica) {
				b.lagging = true
				m.request(write, 2)
				m.plugin.kill()
				b.lagging = false
				m.holdWithoutPod()
				if openBefore {
					m.until("it is open", func() bool { return m.state().Open() })
				}
				got := m.verified()
				m.expect(got.DifferentBytes == 0 && got.Error == "", "the result is %+v", got)
				m.until("all are current", func() bool { return len(m.current()) == int(replicas) })
				m.expect(a.data == b.data && a.durable == a.data && !m.object.Status.Open, "the replicas have %v and %v: %+v", a.data, b.data, m.object.Status)

				b.compared = 0
				m.heal()
				m.expect(b.compared == 0, "the next pod has caused another rebuild")
			})
		}
	}
}

func TestAfterACrashTheReplicaThatIsKnownToBeWrongDoesNotGoOn(t *testing.T) {
	for _, next := range []func(*model){(*model).takeOver, (*model).holdWithoutPod} {
		scenario(t, 3, 1, func(m *model, a, b *replica) {
			m.rot(a, 1, rotten)
			right := b.data[1]
			m.verified()
			m.request(write, 2)
			m.plugin.kill()
			a.counters = nil // so all of it is compared
			next(m)
			m.verified()
			m.heal()
			m.expect(a.data[1] == right && b.data[1] == right, "the replicas have %v and %v", a.data, b.data)
		})
	}
}

func TestANodeWithoutAPodDoesNotGuessWhichReplicaIsBetter(t *testing.T) {
	for want, before := range map[string]func(*model, *replica){
		"replica b cannot be reached": func(_ *model, b *replica) { b.cut = true },
		"repair the volume first": func(m *model, b *replica) {
			m.rot(b, 1, rotten)
			m.verified()
		},
	} {
		scenario(t, 2, 1, func(m *model, _, b *replica) {
			before(m, b)
			m.plugin.kill()
			m.holdWithoutPod()
			got := m.verified()
			m.expect(strings.Contains(got.Error, want) && len(m.current()) == 2, "the result is %+v, with %d current replicas", got, len(m.current()))
		})
	}
}

func TestADifferenceThatAnUnfinishedComparisonHasFoundOutlastsACrash(t *testing.T) {
	scenario(t, 2, 1, func(m *model, a, b *replica) {
		m.rot(a, 1, rotten)
		right := b.data[1]
		m.plugin.kill()
		m.askForComparison()
		found := v1alpha1.VerificationProgress{Offset: 2 * record.ChunkSize, Found: v1alpha1.Verification{DifferentBytes: disk.BlockSize}}
		policy.MarkProgress(m.object, m.state(), found, time.Now())
		m.expect(m.object.AwaitsVerification(), "the unfinished comparison counts as the answer")
		b.counters = nil // so a rebuild would compare all of it
		m.holdWithoutPod()
		got := m.verified()
		m.expect(got.DifferentBytes == disk.BlockSize && b.data[1] == right, "the result is %+v, and the right replica has %v", got, b.data)
	})
}

func TestAComparisonAfterACrashFindsABadBlockOfTheReplicaThatGoesOn(t *testing.T) {
	scenario(t, 2, 1, func(m *model, a, b *replica) {
		m.plugin.kill()
		a.bad[1] = true
		b.counters = nil
		m.holdWithoutPod()
		got := m.verified()
		m.expect(got.Outlier == "a" && len(m.current()) == 2, "the result is %+v, with %d current replicas", got, len(m.current()))
	})
}

func TestAComparisonAfterACrashWaitsForEveryRebuild(t *testing.T) {
	scenario(t, 3, 1, func(m *model, _, _ *replica) {
		m.plugin.kill()
		m.holdWithoutPod()
		m.askForComparison()
		m.until("one replica is rebuilt", func() bool { return !m.object.Status.Open && len(m.current()) == 2 })
		m.pass(time.Minute) // the manager has no slot for the next rebuild
		m.until("it is answered", func() bool { return !m.object.AwaitsVerification() })
		m.expect(len(m.object.Status.Verification.Replicas) == 3, "the result is %+v", m.object.Status.Verification)
	})
}
