package naming

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
)

// medium identifies a drive for as long as it is not replaced.
type medium struct {
	serial, sequence string
	dev              inventory.DevNum
}

func mediumOf(d inventory.Detected) medium { return medium{d.Serial, d.Sequence, d.Dev} }

// reading is what was last read of a drive. A read that fails or hangs leaves it as it is.
type reading struct {
	layout  atomic.Pointer[Layout]
	running atomic.Bool
	began   time.Time
}

// withLayouts reads in the background, unless a drive is new. Then it waits for all drives, because the new one may be a copy
// of one that was blank a moment ago. It never waits twice for a read that hangs.
func (n *Namer) withLayouts(ctx context.Context, drives []inventory.Detected) []*candidate {
	present, readings := map[medium]*reading{}, make([]*reading, len(drives))
	arrived := slices.ContainsFunc(drives, func(d inventory.Detected) bool { return n.layouts[mediumOf(d)] == nil })
	var awaited []<-chan struct{}
	for i, d := range drives {
		key := mediumOf(d)
		r := n.layouts[key]
		if r == nil {
			r = &reading{}
		}
		present[key], readings[i] = r, r
		if d.State != inventory.StateLive || !arrived && time.Since(r.began) < maxAge || r.running.Load() {
			continue
		}
		if done := n.start(r, d.Drive); arrived || r.layout.Load() == nil {
			awaited = append(awaited, done)
		}
	}
	n.layouts = present

	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), patience)
	defer cancel()
	for _, done := range awaited {
		select {
		case <-done:
		case <-ctx.Done():
		}
	}
	all := make([]*candidate, len(drives))
	for i, d := range drives {
		all[i] = &candidate{Detected: d}
		if layout := readings[i].layout.Load(); layout != nil {
			all[i].layout = *layout
		}
	}
	return all
}

func (n *Namer) start(r *reading, d inventory.Drive) <-chan struct{} {
	done := make(chan struct{})
	r.began = time.Now()
	r.running.Store(true)
	go func() {
		defer close(done)
		defer r.running.Store(false)
		// The probe of the drive reports an error, and nothing is written without one that succeeds.
		if layout, err := n.Read(d); err == nil {
			r.layout.Store(&layout)
		}
	}()
	return done
}
