package blockdev

import (
	"testing"
	"time"
)

func TestCallsThatZeroATebibyteAreCounted(t *testing.T) {
	const gib = 1 << 30
	for name, drive := range map[string]struct {
		pace      Pace
		perSecond int64
		calls     int
	}{
		"deallocating":             {GrowingPace(chunk), 1000 * gib, 517},
		"writing":                  {GrowingPace(chunk), gib / 2, 16384},
		"deallocating, fixed pace": {FixedPace(chunk), 1000 * gib, 16384},
	} {
		calls := 0
		for left := int64(1 << 40); left > 0; calls++ {
			n := drive.pace.Size()
			drive.pace.Took(n, time.Duration(n)*time.Second/time.Duration(drive.perSecond))
			left -= n
		}
		if calls != drive.calls {
			t.Errorf("%s: %d calls, want %d", name, calls, drive.calls)
		}
	}
}

func TestPartsShrinkOnADriveThatTurnsSlow(t *testing.T) {
	p := GrowingPace(chunk)
	for range 100 {
		p.Took(p.Size(), 0)
	}
	for _, want := range []int64{32, 16, 8, 4, 2, 1, 1} {
		if p.Size() != want*chunk {
			t.Errorf("%d bytes, want %d", p.Size(), want*chunk)
		}
		p.Took(p.Size(), time.Second)
	}
}

func TestFragmentsMakeNoPartLarger(t *testing.T) {
	p := GrowingPace(chunk)
	for range 10 {
		p.Took(4<<20, 8*time.Millisecond)
	}
	if p.Size() != chunk {
		t.Errorf("%d bytes, want %d", p.Size(), chunk)
	}
}
