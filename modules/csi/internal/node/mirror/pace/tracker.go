// Package pace finds the legs whose drive hangs or crawls while their node still answers the keep-alive.
package pace

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// shortestHang is the least time for which a drive may complete nothing.
const shortestHang = 10 * time.Second

// Tracker judges the legs of one volume. Its zero value is ready, and it is safe for concurrent use.
type Tracker struct {
	mu sync.Mutex
	// histories and tooSlow are by attachment ID. tooSlow says why a leg should be given up.
	histories map[string]history
	tooSlow   map[string]error
	// suspects has the UIDs of replicas that were given up as slow, and have not kept up with the pods' writes since.
	suspects map[string]bool
}

// crawlError is the diagnosis of a leg whose requests take so long.
type crawlError struct{ latency time.Duration }

func (e crawlError) Error() string {
	return fmt.Sprintf("its requests take %s on average", e.latency.Round(time.Second/10))
}

// hangLimit returns how long a drive may complete nothing. It may crawl for twice as long. The limit is at least the
// time in which a lost link is noticed, which on average is the keep-alive timeout and a quarter.
func hangLimit(s *record.State) time.Duration {
	if seconds := s.Params.KeepAliveTimeout; seconds != nil {
		return max(shortestHang, time.Duration(*seconds*5/4)*time.Second)
	}
	return shortestHang
}

// Note takes a sample of each leg whose link works, by attachment ID, and judges the active legs again.
func (t *Tracker) Note(s *record.State, now time.Time, samples map[string]devmapper.Activity) {
	limit := hangLimit(s)
	t.mu.Lock()
	defer t.mu.Unlock()
	earlier := t.histories
	t.histories = map[string]history{}
	for id, activity := range samples {
		h := earlier[id]
		if enough := h.over(2 * limit); enough != nil {
			h = enough
		}
		t.histories[id] = append(h, sample{now, activity})
	}
	t.tooSlow = map[string]error{}
	for _, leg := range s.Active() {
		if why := t.judge(s, leg, limit); why != nil {
			t.tooSlow[leg.AttachmentID] = why
		}
	}
}

// judge returns why a leg is too slow, or nil. A leg counts as slow only beside a member that is not.
func (t *Tracker) judge(s *record.State, leg record.Leg, limit time.Duration) error {
	own := t.histories[leg.AttachmentID]
	others := slices.DeleteFunc(slices.Clone(s.Members), func(m record.Leg) bool { return m.Name == leg.Name || !t.works(m, limit) })
	switch {
	case len(others) == 0:
		return nil
	case own.over(limit).hangs():
		return fmt.Errorf("it has completed no request for %s", limit)
	case len(others) < s.MinCurrent:
		return nil // I/O would stop without the leg
	case !record.Has(s.Members, leg.Name) && !t.suspects[leg.UID]:
		return nil // the leg's own rebuild may be the cause
	case t.lags(own.over(2*limit), others):
		return crawlError{own.latency()}
	}
	return nil
}

func (t *Tracker) works(member record.Leg, limit time.Duration) bool {
	recent := t.histories[member.AttachmentID].over(limit / 2)
	return recent != nil && !recent.hangs() && t.tooSlow[member.AttachmentID] == nil
}

// lags reports whether a leg crawls beside one of the others.
func (t *Tracker) lags(own history, others []record.Leg) bool {
	return own.crawls() && slices.ContainsFunc(others, func(m record.Leg) bool {
		other := t.histories[m.AttachmentID]
		return other != nil && own.latency() > crawlFactor*other.latency()
	})
}

// WithdrawDiagnoses takes the time that another leg has needed to answer a read, since a leg without requests has no latency to
// compare with. It withdraws the diagnosis of each leg that is not much slower, and reports whether there was one.
func (t *Tracker) WithdrawDiagnoses(answer time.Duration) (withdrawn bool) {
	if answer <= crawlLatency/2 {
		return false
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	for id, why := range t.tooSlow {
		if crawl, is := errors.AsType[crawlError](why); is && crawl.latency <= crawlFactor*answer {
			delete(t.tooSlow, id)
			delete(t.histories, id)
			withdrawn = true
		}
	}
	return withdrawn
}

// Slow returns why a leg should be given up, or nil.
func (t *Tracker) Slow(leg record.Leg) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.tooSlow[leg.AttachmentID]
}

// SuspectIfSlow is called for a leg that is given up. If the leg is slow, it makes the replica a suspect and returns true.
func (t *Tracker) SuspectIfSlow(leg record.Leg) (slow bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.tooSlow[leg.AttachmentID] == nil {
		return false
	}
	if t.suspects == nil {
		t.suspects = map[string]bool{}
	}
	t.suspects[leg.UID] = true
	return true
}

// KeepsUp reports whether the joining replica is fast enough to become Current. A suspect must first keep up with the
// pods for a while. Otherwise its rebuild fails, the pauses between attempts grow, and it is replaced in the end.
func (t *Tracker) KeepsUp(s *record.State) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.suspects[s.Joining.UID] || !s.Joined() {
		return true
	}
	recent := t.histories[s.Joining.AttachmentID].over(hangLimit(s))
	return recent != nil && !recent.hangs() && !t.lags(recent, s.Members)
}

// Acquit ends the suspicion of a leg's replica.
func (t *Tracker) Acquit(leg record.Leg) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.suspects, leg.UID)
}

func (t *Tracker) isSuspect(leg record.Leg) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.suspects[leg.UID]
}

// latency returns the mean time of a leg's recent requests, or zero.
func (t *Tracker) latency(leg record.Leg) time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	if h := t.histories[leg.AttachmentID]; h != nil {
		return h.latency()
	}
	return 0
}
