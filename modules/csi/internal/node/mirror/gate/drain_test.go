package gate

import (
	"testing"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
)

// racingQueue has two writes in flight. One ends on another processor while the kernel adds up its counters, which makes the sum zero.
type racingQueue struct {
	devmapper.Mapper
	ended, inFlight int64
}

func (q *racingQueue) Activity(blockdev.Number) (devmapper.Activity, error) {
	return devmapper.Activity{Writes: q.ended, InFlight: q.inFlight}, nil
}

func (q *racingQueue) WritesInFlight(blockdev.Number) (int64, error) {
	if q.inFlight == 2 {
		q.ended, q.inFlight = 1, 1
		return 0, nil
	}
	return q.inFlight, nil
}

func TestACountThatIsZeroByAccidentIsNotBelieved(t *testing.T) {
	q := &racingQueue{inFlight: 2}
	for range 2 {
		if idle, err := hasNoWrites(q, blockdev.Number{}); idle || err != nil {
			t.Fatalf("with %d writes in flight, idle is %t: %v", q.inFlight, idle, err)
		}
	}
	q.ended, q.inFlight = 2, 0
	if idle, err := hasNoWrites(q, blockdev.Number{}); !idle || err != nil {
		t.Errorf("without writes, idle is %t: %v", idle, err)
	}
}
