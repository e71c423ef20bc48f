package telemetry

import (
	"sync"
	"time"

	"go.opentelemetry.io/otel/trace"
	"k8s.io/apimachinery/pkg/types"
)

const (
	// maxAttempts bounds the memory for work that fails and is then given up. Losing
	// it costs a link.
	maxAttempts = 4096
	// maxRetrying is how long after the first attempt work is still done in the trace
	// of its phase, which would otherwise grow for ever.
	maxRetrying = time.Hour
)

// attempts remembers the first attempt of work that has failed so far.
type attempts struct {
	mu     sync.Mutex
	failed map[work]attempt
}

type work struct {
	uid  types.UID
	name string
}

type attempt struct {
	span trace.SpanContext
	at   time.Time
}

// first is the first attempt, and reports whether it is too long ago.
func (a *attempts) first(w Work) (span trace.SpanContext, tooOld bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	known, tried := a.failed[work{w.Object.GetUID(), w.Name}]
	return known.span, tried && time.Since(known.at) > maxRetrying
}

func (a *attempts) note(w Work, span trace.SpanContext) {
	a.mu.Lock()
	defer a.mu.Unlock()
	key := work{w.Object.GetUID(), w.Name}
	if w.Err == nil {
		delete(a.failed, key)
		return
	}
	if a.failed == nil || len(a.failed) >= maxAttempts {
		a.failed = map[work]attempt{}
	}
	if _, tried := a.failed[key]; !tried {
		a.failed[key] = attempt{span, time.Now()}
	}
}
