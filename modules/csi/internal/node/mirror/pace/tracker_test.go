package pace

import (
	"strconv"
	"testing"
	"time"

	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// A drive returns its statistics after so many seconds.
type drive func(seconds int64) devmapper.Activity

func writing(depth, size int64, latency time.Duration) drive {
	return func(seconds int64) devmapper.Activity {
		n := seconds * int64(time.Second) / int64(latency) * depth
		return devmapper.Activity{Writes: n, BytesWritten: n * size, Waited: time.Duration(n) * latency, InFlight: depth}
	}
}

var idle, quick, hung, crawling = writing(0, 0, time.Hour), writing(1, 4096, time.Millisecond), writing(1, 0, time.Hour), writing(8, 4096, 3*time.Second)

func stateWith(members, minCurrent int) *record.State {
	s := &record.State{Published: true, MinCurrent: minCurrent}
	for i := range members {
		name := strconv.Itoa(i)
		s.Members = append(s.Members, record.Leg{Name: name, UID: name, AttachmentID: name})
	}
	return s
}

// watch samples the active legs, and returns after how many seconds the first one is slow, or 0.
func (p *Tracker) watch(s *record.State, drives ...drive) int64 {
	p.histories = nil
	for second := int64(0); second < 120; second += 2 {
		samples := map[string]devmapper.Activity{}
		for i, leg := range s.Active() {
			samples[leg.AttachmentID] = drives[i](second)
		}
		if p.Note(s, time.Unix(second, 0), samples); p.Slow(s.Active()[0]) != nil {
			return second
		}
	}
	return 0
}

// Linux before 6.3 counts the parts of a large request when they begin, and their time when they end.
func TestALegThatEndsThePartsOfALargeRequestDoesNotHang(t *testing.T) {
	for name, working := range map[string]drive{
		"a discard": func(seconds int64) devmapper.Activity {
			return devmapper.Activity{Discards: 200, InFlight: 200 - seconds, DiscardTime: time.Duration(seconds) * time.Second}
		},
		"a write of zeroes": func(seconds int64) devmapper.Activity {
			return devmapper.Activity{Writes: 200, InFlight: 200 - seconds, Waited: time.Duration(seconds) * time.Second / 4}
		},
	} {
		var p Tracker
		if after := p.watch(stateWith(2, 1), working, idle); after != 0 {
			t.Errorf("%s: the leg is given up after %d s", name, after)
		}
	}
}

func TestWhichLegsAreTooSlow(t *testing.T) {
	for name, c := range map[string]struct {
		drives     []drive
		minCurrent int
		after      int64
	}{
		"it hangs":                        {[]drive{hung, idle}, 1, 10},
		"it crawls":                       {[]drive{crawling, quick}, 1, 20},
		"it is idle":                      {[]drive{idle, quick}, 1, 0},
		"both hang":                       {[]drive{hung, hung}, 1, 0},
		"both crawl":                      {[]drive{crawling, writing(8, 4096, time.Second)}, 1, 0},
		"it has a backlog":                {[]drive{writing(256, 1<<20, 3*time.Second), quick}, 1, 0},
		"writes need it too":              {[]drive{crawling, quick}, 2, 0},
		"writes need one of two crawlers": {[]drive{crawling, crawling, quick}, 2, 20},
	} {
		var p Tracker
		s := stateWith(len(c.drives), c.minCurrent)
		if after, other := p.watch(s, c.drives...), p.Slow(s.Members[1]); after != c.after || other != nil {
			t.Errorf("%s: it is given up after %d s, want %d (0 is never); the other: %v", name, after, c.after, other)
		}
	}
}

func TestALegStaysIfTheIdleOneAnswersAsSlowly(t *testing.T) {
	for answer, stays := range map[time.Duration]bool{time.Millisecond: false, 2 * time.Second: true} {
		var p Tracker
		s := stateWith(2, 1)
		if p.watch(s, crawling, idle); p.WithdrawDiagnoses(answer) != stays || (p.Slow(s.Members[0]) == nil) != stays {
			t.Errorf("after an answer in %s, the verdict is %v", answer, p.Slow(s.Members[0]))
		}
	}
}

func TestASlowReplicaReturnsOnlyWhenItKeepsUp(t *testing.T) {
	var p Tracker
	s := stateWith(2, 1)
	p.watch(s, crawling, quick)
	p.SuspectIfSlow(s.Members[0])
	s.Joining, s.Members = &record.Joining{Leg: s.Members[0], Connected: true}, s.Members[1:]
	if s.Joining.AttachmentID = "new"; p.KeepsUp(s) {
		t.Error("it is admitted before it was measured")
	}
	if p.watch(s, crawling, quick) == 0 || p.KeepsUp(s) {
		t.Error("its rebuild does not fail while it crawls")
	}
	if p.watch(s, quick, quick) != 0 || !p.KeepsUp(s) {
		t.Error("it is not admitted although it keeps up")
	}
}
