package mirror

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/distort-io/distort/modules/csi/internal/node/devmapper"
)

const (
	// shortestHang is how long a drive may complete nothing, unless a lost link takes longer to be noticed. On average
	// that is the keep-alive timeout and a quarter. It may crawl for twice as long.
	shortestHang = 10 * time.Second
	// A drive crawls if its requests take over crawlLatency, and crawlFactor times as long as those of another.
	crawlLatency = time.Second
	crawlFactor  = 10
	// One that moves more bytes in a second is only busy. Reads get the lower limit, since the others share none of them.
	busyReading, busyWriting = 512 << 10, 8 << 20
)

// pace finds the legs whose drive hangs or crawls while its node answers the keep-alive. The keys are attachment IDs.
type pace struct {
	mu        sync.Mutex
	histories map[string]history
	verdicts  map[string]error
}

type sample struct {
	time time.Time
	devmapper.Activity
}

// history has the samples of one queue, the oldest first.
type history []sample

// over returns the shortest end of the history that covers a span, or nil.
func (h history) over(span time.Duration) history {
	for i, s := range slices.Backward(h) {
		if h.last().time.Sub(s.time) >= span {
			return h[i:]
		}
	}
	return nil
}

func (h history) last() sample { return h[len(h)-1] }

func (h history) requests() int64 { return h.last().Reads + h.last().Writes - h[0].Reads - h[0].Writes }

func (h history) waited() time.Duration { return h.last().Waited - h[0].Waited }

func (h history) latency() time.Duration { return h.waited() / time.Duration(max(1, h.requests())) }

func (h history) hangs() bool {
	return h != nil && h[0].InFlight > 0 && h.requests() == 0 && h.last().Discards == h[0].Discards
}

func (h history) crawls() bool {
	if h == nil {
		return false
	}
	span := h.last().time.Sub(h[0].time)
	seconds := int64(span / time.Second)
	return h.latency() > crawlLatency && h.waited() > span/2 &&
		h.last().BytesRead-h[0].BytesRead < seconds*busyReading && h.last().BytesWritten-h[0].BytesWritten < seconds*busyWriting
}

// note takes a sample of each leg whose link works. A leg counts as slow only beside a member that is not.
func (p *pace) note(s *state, now time.Time, samples map[string]devmapper.Activity) {
	limit := shortestHang
	if seconds := s.Params.KeepAliveTimeout; seconds != nil {
		limit = max(limit, time.Duration(*seconds*5/4)*time.Second)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	earlier := p.histories
	p.histories, p.verdicts = map[string]history{}, map[string]error{}
	for id, activity := range samples {
		h := earlier[id]
		if enough := h.over(2 * limit); enough != nil {
			h = enough
		}
		p.histories[id] = append(h, sample{now, activity})
	}
	for _, leg := range s.active() {
		own := p.histories[leg.AttachmentID]
		for _, m := range s.Members {
			switch other := p.histories[m.AttachmentID].over(limit / 2); {
			case m.Name == leg.Name, other == nil, other.hangs():
			case own.over(limit).hangs():
				p.verdicts[leg.AttachmentID] = fmt.Errorf("it has completed no request for %s", limit)
			case !has(s.Members, leg.Name), len(s.Members) <= s.MinCurrent: // its rebuild may be the cause, or I/O would stop
			case own.over(2*limit).crawls() && own.latency() > crawlFactor*p.histories[m.AttachmentID].latency():
				p.verdicts[leg.AttachmentID] = fmt.Errorf("its requests take %s on average", own.latency().Round(time.Second/10))
			}
		}
	}
}

// slow returns why a leg should be given up, or nil.
func (p *pace) slow(leg Leg) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.verdicts[leg.AttachmentID]
}

// checkPace keeps a drive that crawls from becoming a leg, where each write of a pod would wait for it.
func checkPace(member, target Disk) error {
	const attempts = 3
	var took time.Duration
	for range attempts {
		// An error is an answer too, and the copy deals with it.
		began, block := time.Now(), newBuffer(blockSize)
		if _, err := target.ReadAt(block, 0); err == nil {
			_, _ = target.WriteAt(block, 0)
		}
		if took = time.Since(began); took <= crawlLatency {
			return nil
		}
	}
	began := time.Now()
	if _ = readBlock(member, 0); took <= crawlFactor*time.Since(began) {
		return nil
	}
	return fmt.Errorf("it takes %s to read and write a block", took.Round(time.Second/10))
}
