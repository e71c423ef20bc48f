package mirror

import (
	"testing"
	"time"

	"github.com/distort-io/distort/modules/csi/internal/node/devmapper"
)

func TestWhichLegsAreTooSlow(t *testing.T) {
	// A drive returns its statistics after so many seconds.
	type drive func(seconds int64) devmapper.Activity
	writing := func(depth, size int64, latency time.Duration) drive {
		return func(seconds int64) devmapper.Activity {
			n := seconds * int64(time.Second) / int64(latency) * depth
			return devmapper.Activity{Writes: n, BytesWritten: n * size, Waited: time.Duration(n) * latency, InFlight: depth}
		}
	}
	idle, quick, hung, crawling := writing(0, 0, time.Hour), writing(1, 4096, time.Millisecond), writing(1, 0, time.Hour), writing(8, 4096, 3*time.Second)
	for name, c := range map[string]struct {
		own, other drive
		minCurrent int
		after      int64
	}{
		"it hangs":           {hung, idle, 1, 10},
		"it crawls":          {crawling, quick, 1, 20},
		"it is idle":         {idle, quick, 1, 0},
		"both hang":          {hung, hung, 1, 0},
		"both crawl":         {crawling, writing(8, 4096, time.Second), 1, 0},
		"it has a backlog":   {writing(256, 1<<20, 3*time.Second), quick, 1, 0},
		"writes need it too": {crawling, quick, 2, 0},
	} {
		var p pace
		s, after := &state{MinCurrent: c.minCurrent, Members: []Leg{{Name: "a", AttachmentID: "a"}, {Name: "b", AttachmentID: "b"}}}, int64(0)
		for second := int64(0); second < 120 && after == 0; second += 2 {
			if p.note(s, time.Unix(second, 0), map[string]devmapper.Activity{"a": c.own(second), "b": c.other(second)}); p.slow(s.Members[0]) != nil {
				after = second
			}
		}
		if other := p.slow(s.Members[1]); after != c.after || other != nil {
			t.Errorf("%s: it is given up after %d s, want %d (0 is never); the other: %v", name, after, c.after, other)
		}
	}
}
