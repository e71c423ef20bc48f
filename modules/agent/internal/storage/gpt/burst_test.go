package gpt_test

import (
	"errors"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/distort-io/distort/modules/agent/internal/host/blockdev"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt/gpttest"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt/ondisk"
)

// burstDrive counts what does not belong to one volume. A read of its table takes a second of the test's clock.
type burstDrive struct {
	*gpttest.Drive
	writes, listings int
}

func (s *burstDrive) Table(d inventory.Drive) (ondisk.Table, error) {
	<-time.After(time.Second)
	return s.Drive.Table(d)
}

func (s *burstDrive) SetEntries(w blockdev.Writer, d inventory.Drive, entries ...ondisk.Entry) error {
	s.writes++
	return s.Drive.SetEntries(w, d, entries...)
}

func (s *burstDrive) Partitions(device string, numbers ...int) ([]inventory.Partition, error) {
	if len(numbers) == 0 {
		s.listings++
	}
	return s.Drive.Partitions(device, numbers...)
}

func newBurstDrive(t *testing.T) *burstDrive {
	d := gpttest.NewDrive("FAKE0001", 1<<30)
	if err := d.Manager(t).Init(t.Context(), d.Inventory()); err != nil {
		t.Fatal(err)
	}
	return &burstDrive{Drive: d}
}

// burst has a new agent create or delete that many partitions at once, and returns how many the drive has then.
func (s *burstDrive) burst(t *testing.T, count int, create bool) (int, error) {
	m, err := gpt.New(gpt.Config{Runner: s.Runner(), Tables: s, Prober: media.NewProber(s.Runner(), s.Drive, s.Drive), Kernel: s, Blocks: s})
	if err != nil {
		t.Fatal(err)
	}
	s.writes, s.listings = 0, 0
	errs := make([]error, count)
	var all sync.WaitGroup
	for i := range errs {
		all.Go(func() {
			if spec := gpttest.SpecOf(strconv.Itoa(i), 1); create {
				_, errs[i] = m.Create(t.Context(), s.Inventory(), spec)
			} else {
				errs[i] = m.Delete(t.Context(), s.Inventory(), spec.UUID)
			}
		})
		synctest.Wait()
	}
	all.Wait()
	volumes, err := s.Manager(t).List(t.Context(), s.Inventory())
	return len(volumes), errors.Join(append(errs, err)...)
}

func TestABurstWritesTheTableAFewTimes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newBurstDrive(t)
		for _, want := range []int{30, 0} {
			if got, err := d.burst(t, 30, want > 0); got != want || err != nil || d.writes > 3 || d.listings > 5 {
				t.Errorf("%d partitions after %d writes of the table and %d listings, %v; want %d after at most 3 and 5", got, d.writes, d.listings, err, want)
			}
		}
	})
}

func TestABurstThatIsKilledAtAnyStepIsFinishedByTheNextAgent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newBurstDrive(t)
		for step, killed := 1, true; killed; step++ {
			killed = false
			for _, want := range []int{4, 0} {
				d.Runner().KillAfter(step)
				_, _ = d.burst(t, 4, want > 0)
				killed = killed || d.Runner().Killed()
				d.Runner().Revive()
				if got, err := d.burst(t, 4, want > 0); got != want || err != nil {
					t.Fatalf("killed after step %d: %d partitions, %v; want %d", step, got, err, want)
				}
			}
		}
	})
}
