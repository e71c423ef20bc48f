package dashboard

import (
	"context"
	"time"
)

// demand repeats work only for as long as a browser asks for its result.
type demand struct {
	// asked holds a value if a browser has asked since the work last began.
	asked chan struct{}
}

func newDemand() demand { return demand{asked: make(chan struct{}, 1)} }

func (d demand) ask() {
	select {
	case d.asked <- struct{}{}:
	default:
	}
}

// serve runs until ctx ends. The work returns the shortest pause before it may run again.
func (d demand) serve(ctx context.Context, work func(context.Context) time.Duration) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-d.asked:
		}
		pause := work(ctx)
		select {
		case <-ctx.Done():
			return
		case <-time.After(pause):
		}
	}
}
