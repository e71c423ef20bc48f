package mirror

import (
	"context"
	"slices"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/extents"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/disk"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

const rotten = 1 << 40

// above has a file in the regions that it lists. flush is what the page cache does when it is flushed.
type above struct {
	regions []int64
	// small has further files.
	small []extents.Extent
	flush func()
}

func (a above) Flush(context.Context, handle.Handle) error {
	if a.flush != nil {
		a.flush()
	}
	return nil
}

func (a above) Files(_ context.Context, _ handle.Handle, visit func(extents.Extent)) error {
	for _, region := range a.regions {
		visit(extents.Extent{File: "file", Offset: region * record.ChunkSize, Length: record.ChunkSize})
	}
	for _, e := range a.small {
		visit(e)
	}
	return nil
}

// rot changes what a replica has, unknown to anybody.
func (m *model) rot(r *replica, region int, value uint64) {
	m.until("the requests end", m.idle)
	r.data[region], m.unknown[region] = value, true
}

func (m *model) askForComparison() {
	m.object.Spec.Verify, m.object.ResourceVersion = m.next(), m.next()
}

func (m *model) verified() v1alpha1.Verification {
	m.askForComparison()
	for i := 0; i < 100 && m.object.AwaitsVerification(); i++ {
		m.manage()
		m.pass(time.Second)
	}
	m.expect(!m.object.AwaitsVerification(), "the verification does not end")
	if v := m.object.Status.Verification; v != nil {
		return *v
	}
	return v1alpha1.Verification{}
}

func TestWhichDifferencesRaiseAnAlarm(t *testing.T) {
	for name, c := range map[string]struct {
		value                      uint64
		earlier, discards, hasFile bool
		alarm                      bool
	}{
		"other data":                         {value: rotten, earlier: true, alarm: true},
		"zeros without any discard":          {alarm: true},
		"zeros after a discard":              {discards: true},
		"zeros after an earlier holder's":    {earlier: true},
		"zeros in a file, despite a discard": {discards: true, hasFile: true, alarm: true},
	} {
		scenario(t, 2, 1, func(m *model, _, b *replica) {
			m.rot(b, 1, c.value)
			if m.object.Status.NoDiscards = !c.earlier; c.discards {
				m.request(discard, 3)
			}
			if c.hasFile {
				m.plugin.mirrors.node.Contents = above{regions: []int64{0, 1}}
			}
			got := m.verified()
			m.expect(got.DifferentBytes+got.DiscardedBytes == disk.BlockSize && got.DifferentBytes > 0 == c.alarm && got.Error == "" && got.Outlier == "" &&
				slices.Contains(got.Files, "file") == c.hasFile && slices.Contains(got.Ranges, v1alpha1.ByteRange{Offset: record.ChunkSize, Length: disk.BlockSize}) == c.alarm, "%s: %+v", name, got)
		})
	}
}

func TestALostFileCountsThatIsSmallerThanABlock(t *testing.T) {
	scenario(t, 2, 1, func(m *model, _, b *replica) {
		m.rot(b, 1, 0)
		m.object.Status.NoDiscards = false
		m.plugin.mirrors.node.Contents = above{small: []extents.Extent{{File: "small", Offset: record.ChunkSize + 1024, Length: 1024}}}
		got := m.verified()
		m.expect(got.DifferentBytes == disk.BlockSize && slices.Equal(got.Files, []string{"small"}), "%+v", got)
	})
}

func TestAPageThatChangedInFlightRaisesNoAlarm(t *testing.T) {
	scenario(t, 2, 1, func(m *model, _, b *replica) {
		m.rot(b, 1, rotten)
		m.plugin.mirrors.node.Contents = above{flush: func() {
			m.mu.Lock()
			defer m.mu.Unlock()
			m.request(write, 1)
		}}
		got := m.verified()
		m.expect(got.DifferentBytes == 0 && got.Error == "" && m.object.Status.NoDiscards, "%+v", m.object.Status)
	})
}

func TestAnAlarmOutlastsWhatHasShownIt(t *testing.T) {
	scenario(t, 2, 1, func(m *model, _, b *replica) {
		m.rot(b, 1, 0)
		m.plugin.mirrors.node.Contents = above{regions: []int64{1}}
		m.verified()
		m.plugin.mirrors.node.Contents, m.object.Status.NoDiscards = nil, false
		got := m.verified()
		m.expect(got.DifferentBytes == disk.BlockSize, "without the filesystem: %+v", got)
		m.request(write, 1)
		got = m.verified()
		m.expect(got.DifferentBytes == 0, "after the block was written: %+v", got)
	})
	scenario(t, 3, 1, func(m *model, _, b *replica) {
		m.rot(b, 1, rotten)
		m.verified()
		b.cut = true
		m.request(write, 2)
		m.until("it fails over", m.idle)
		m.object.Status.Replica("b").AwaySince = new(metav1.Now())
		got := m.verified()
		m.expect(got.DifferentBytes == disk.BlockSize && got.Outlier == "b" && len(got.Replicas) == 3 && got.Error != "", "without the replica: %+v", got)
	})
}

func TestTheWrongReplicaIsNamedWhereThatIsKnown(t *testing.T) {
	scenario(t, 3, 1, func(m *model, a, _ *replica) {
		m.rot(a, 2, rotten)
		got := m.verified()
		m.expect(got.DifferentBytes == disk.BlockSize && got.Outlier == "a", "one of three: %+v", got)
	})
	scenario(t, 2, 1, func(m *model, _, b *replica) {
		b.bad[2] = true
		got := m.verified()
		m.expect(got.DifferentBytes == disk.BlockSize && got.Outlier == "b" && got.Error == "", "a bad block: %+v", got)
	})
}

func TestOnlyADamagedReplicaIsRepairedWhereNothingWasWritten(t *testing.T) {
	for _, damaged := range []bool{true, false} {
		scenario(t, 2, 1, func(m *model, a, b *replica) {
			m.rot(b, 1, rotten)
			o := m.object.DeepCopy()
			o.Status.Replica("b").Set(v1alpha1.ReplicaStale, "", time.Now())
			o.Status.Replica("b").Damaged = damaged
			m.must(m.write(o))
			m.request(write, 2)
			m.heal()
			m.expect(b.data == a.data == damaged && !m.object.Status.Replica("b").Damaged && m.failed == 0, "damaged %t: it has %v", damaged, b.data)
		})
	}
}

func TestADiscardIsRememberedForTheNextHolder(t *testing.T) {
	for _, op := range []operation{write, discard} {
		scenario(t, 2, 1, func(m *model, _, _ *replica) {
			m.object.Status.NoDiscards = true
			m.request(op, 1)
			m.until("it ends", m.idle)
			go func() { _ = m.plugin.mirrors.Close(m.t.Context(), volumeHandle) }()
			m.until("it is closed", func() bool { return !m.object.Status.Open })
			m.expect(m.object.Status.NoDiscards == (op == write), "after operation %d: %+v", op, m.object.Status)
		})
	}
}
