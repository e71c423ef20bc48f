package mirror

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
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
	// suspects are the UIDs of replicas that were given up as slow, and have not kept up with the pods' writes since.
	suspects map[string]bool
}

// crawlError is the verdict on a leg whose requests take so long.
type crawlError struct{ latency time.Duration }

func (e crawlError) Error() string {
	return fmt.Sprintf("its requests take %s on average", e.latency.Round(time.Second/10))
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

// hangLimit is how long a drive may complete nothing.
func (s *state) hangLimit() time.Duration {
	if seconds := s.Params.KeepAliveTimeout; seconds != nil {
		return max(shortestHang, time.Duration(*seconds*5/4)*time.Second)
	}
	return shortestHang
}

// note takes a sample of each leg whose link works. A leg counts as slow only beside a member that is not.
func (p *pace) note(s *state, now time.Time, samples map[string]devmapper.Activity) {
	limit := s.hangLimit()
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
	working := slices.DeleteFunc(slices.Clone(s.Members), func(m Leg) bool {
		recent := p.histories[m.AttachmentID].over(limit / 2)
		return recent == nil || recent.hangs()
	})
	for _, leg := range s.active() {
		own := p.histories[leg.AttachmentID]
		others := slices.DeleteFunc(slices.Clone(working), func(m Leg) bool { return m.Name == leg.Name || p.verdicts[m.AttachmentID] != nil })
		switch {
		case len(others) == 0:
		case own.over(limit).hangs():
			p.verdicts[leg.AttachmentID] = fmt.Errorf("it has completed no request for %s", limit)
		case len(others) < s.MinCurrent: // I/O would stop without it
		case !has(s.Members, leg.Name) && !p.suspects[leg.UID]: // its rebuild may be the cause
		case p.lags(own.over(2*limit), others):
			p.verdicts[leg.AttachmentID] = crawlError{own.latency()}
		}
	}
}

// lags reports whether a leg crawls beside one of the others.
func (p *pace) lags(own history, others []Leg) bool {
	return own.crawls() && slices.ContainsFunc(others, func(m Leg) bool {
		other := p.histories[m.AttachmentID]
		return other != nil && own.latency() > crawlFactor*other.latency()
	})
}

// excuse withdraws the verdicts on legs that are not much slower than another one's answer to a read, and reports
// whether there was one. A leg that gets no requests has no latency to compare with.
func (p *pace) excuse(answer time.Duration) (excused bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for id, verdict := range p.verdicts {
		if crawl, is := errors.AsType[crawlError](verdict); is && answer > crawlLatency/2 && crawl.latency <= crawlFactor*answer {
			delete(p.verdicts, id)
			delete(p.histories, id)
			excused = true
		}
	}
	return excused
}

// giveUp reports whether a leg is slow, and remembers its replica if so.
func (p *pace) giveUp(leg Leg) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.verdicts[leg.AttachmentID] == nil {
		return false
	}
	if p.suspects == nil {
		p.suspects = map[string]bool{}
	}
	p.suspects[leg.UID] = true
	return true
}

// admit reports whether the joining replica may become current. One that was slow must first keep up for a while.
// Otherwise its rebuild fails, so the pauses between attempts grow, and it is replaced in the end.
func (p *pace) admit(s *state) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	recent := p.histories[s.Joining.AttachmentID].over(s.hangLimit())
	if p.suspects[s.Joining.UID] && s.joined() && (recent == nil || recent.hangs() || p.lags(recent, s.Members)) {
		return false
	}
	delete(p.suspects, s.Joining.UID)
	return true
}

// slow returns why a leg should be given up, or nil.
func (p *pace) slow(leg Leg) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.verdicts[leg.AttachmentID]
}

// suspect reports whether a leg's replica was given up as slow.
func (p *pace) suspect(leg Leg) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.suspects[leg.UID]
}

// latency is that of a leg's recent requests, or zero.
func (p *pace) latency(leg Leg) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if h := p.histories[leg.AttachmentID]; h != nil {
		return h.latency()
	}
	return 0
}
