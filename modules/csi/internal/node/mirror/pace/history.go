package pace

import (
	"slices"
	"time"

	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
)

const (
	// A drive crawls if its requests take over crawlLatency, and crawlFactor times as long as those of another drive.
	crawlLatency = time.Second
	crawlFactor  = 10
	// A drive that moves more bytes in a second than this is only busy. Reads have the lower limit, because the other
	// legs share none of them.
	busyReading, busyWriting = 512 << 10, 8 << 20
)

type sample struct {
	time     time.Time
	activity devmapper.Activity
}

// history has the samples of one queue, the oldest first.
type history []sample

// over returns the shortest end of the history that covers a span of time, or nil.
func (h history) over(span time.Duration) history {
	for i, s := range slices.Backward(h) {
		if h[len(h)-1].time.Sub(s.time) >= span {
			return h[i:]
		}
	}
	return nil
}

func (h history) first() devmapper.Activity { return h[0].activity }

func (h history) last() devmapper.Activity { return h[len(h)-1].activity }

func (h history) requests() int64 {
	return h.last().Reads + h.last().Writes - h.first().Reads - h.first().Writes
}

func (h history) waited() time.Duration { return h.last().Waited - h.first().Waited }

func (h history) latency() time.Duration { return h.waited() / time.Duration(max(1, h.requests())) }

// hangs reports whether the queue had requests in flight, and has completed none since.
func (h history) hangs() bool {
	if h == nil {
		return false
	}
	counted := h.requests() > 0 || h.last().Discards != h.first().Discards
	// On Linux before 6.3, only the times show that requests have completed which had begun earlier.
	timed := h.waited() != 0 || h.last().DiscardTime != h.first().DiscardTime
	return h.first().InFlight > 0 && !counted && !timed
}

// crawls reports whether requests were slow for most of the time, although the drive was not busy.
func (h history) crawls() bool {
	if h == nil {
		return false
	}
	span := h[len(h)-1].time.Sub(h[0].time)
	seconds := int64(span / time.Second)
	slow := h.latency() > crawlLatency && h.waited() > span/2
	read, written := h.last().BytesRead-h.first().BytesRead, h.last().BytesWritten-h.first().BytesWritten
	busy := read >= seconds*busyReading || written >= seconds*busyWriting
	return slow && !busy
}
