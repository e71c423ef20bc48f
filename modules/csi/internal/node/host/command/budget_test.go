package command

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"
)

// spare returns a budget with 100 MiB for programs.
func spare() *Budget { return &Budget{Limit: (anonymous(os.Getpid()) + 100<<20) / 3 * 4} }

// hog runs a program that has so many MiB until it has filled them so many times.
func hog(t *testing.T, b *Budget, mib, times int) error {
	_, err := b.Run(t.Context(), "dd", "if=/dev/zero", "of=/dev/null", fmt.Sprintf("bs=%dM", mib), fmt.Sprint("count=", times))
	return err
}

func TestAProgramThatIsTooLargeIsEnded(t *testing.T) {
	if err := hog(t, spare(), 200, 1000); !errors.Is(err, ErrMemory) || !strings.Contains(err.Error(), "csiNode.resources.limits.memory") {
		t.Errorf("got %v", err)
	}
}

func TestProgramsThatFitOneAtATimeAllSucceed(t *testing.T) {
	b := spare()
	var all sync.WaitGroup
	for range 3 {
		all.Go(func() {
			if err := hog(t, b, 70, 50); err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
}
