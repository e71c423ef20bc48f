package nfsserver

import (
	"time"

	"github.com/distort-io/distort/modules/api/handle"
)

// stops has the time at which each server was first seen not to serve any more. That is zero while it serves.
type stops map[handle.Handle]time.Time

func (all stops) observe(s *state, now time.Time) {
	stopped, hasServed := all[s.volume]
	switch {
	case len(s.clients) == 0:
		delete(all, s.volume)
	case s.serves():
		all[s.volume] = time.Time{}
	case hasServed && stopped.IsZero():
		all[s.volume] = now
	}
}
