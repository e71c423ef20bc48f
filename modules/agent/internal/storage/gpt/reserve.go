package gpt

import (
	"sync"
	"time"

	"github.com/distort-io/distort/modules/agent/internal/storage/drive/extent"
)

// reservationLife is how long a region stays reserved between two calls that zero it. A
// growth that was withdrawn has no call that would end its reservation.
const reservationLife = 2 * time.Minute

// reservations are the free regions that are being zeroed for a volume. They live in memory:
// after a restart nothing is being zeroed, and the clean map keeps the progress. The zero
// value is ready.
type reservations struct {
	mu  sync.Mutex
	all map[volumeKey]reservation
}

type volumeKey struct{ serial, uuid string }

type reservation struct {
	extent.Range
	// expires is zero while a call is zeroing the region.
	expires time.Time
}

// on returns the regions that are reserved on a drive, by the UUID of their volume.
func (r *reservations) on(serial string) map[string]extent.Range {
	r.mu.Lock()
	defer r.mu.Unlock()
	out := map[string]extent.Range{}
	for key, held := range r.all {
		switch {
		case !held.expires.IsZero() && time.Now().After(held.expires):
			delete(r.all, key)
		case key.serial == serial:
			out[key.uuid] = held.Range
		}
	}
	return out
}

func (r *reservations) hold(serial, uuid string, region extent.Range) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.all == nil {
		r.all = map[volumeKey]reservation{}
	}
	r.all[volumeKey{serial, uuid}] = reservation{Range: region}
}

func (r *reservations) pause(serial, uuid string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if held, ok := r.all[volumeKey{serial, uuid}]; ok {
		r.all[volumeKey{serial, uuid}] = reservation{held.Range, time.Now().Add(reservationLife)}
	}
}

func (r *reservations) drop(serial, uuid string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.all, volumeKey{serial, uuid})
}
