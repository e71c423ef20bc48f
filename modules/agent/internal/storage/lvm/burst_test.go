package lvm_test

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/distort-io/distort/modules/agent/internal/host/command"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// slowRemovals counts the runs of lvremove, and lets each take a second of the test's clock.
type slowRemovals struct {
	command.Runner
	runs int
}

func (s *slowRemovals) Run(ctx context.Context, c command.Cmd) (command.Result, error) {
	if c.Args[0] == "lvremove" {
		s.runs++
		<-time.After(time.Second)
	}
	return s.Runner.Run(ctx, c)
}

// deleteAtOnce creates ten volumes and deletes the first, and the others while that runs. One may be kept open.
func deleteAtOnce(t *testing.T, manager v1alpha1.VolumeManager, open int) (runs int) {
	synctest.Test(t, func(t *testing.T) {
		m := fakeMachine(t)
		runner := &slowRemovals{Runner: m.config.Runner}
		m.config.Runner = runner
		e := newEnv(t, m)
		var volumes []*v1alpha1.NVMePartition
		for i := range 10 {
			volumes = append(volumes, e.volume(manager, fmt.Sprint("v", i), 4*mib))
			if device := e.create(volumes[i], nil); i == open {
				defer e.open(device)()
			}
		}
		var all sync.WaitGroup
		for i, v := range volumes {
			all.Go(func() {
				err := e.of(v).Delete(t.Context(), v)
				if _, found := e.of(v).Find(t.Context(), v); (err != nil) != (i == open) || (found == nil) != (i == open) {
					t.Errorf("%s, volume %d: Delete = %v, and then Find = %v", manager, i, err, found)
				}
			})
			synctest.Wait()
		}
		all.Wait()
		runs = runner.runs
	})
	return runs
}

func TestDeletionsThatWaitTogetherAreOneCommand(t *testing.T) {
	for _, manager := range []v1alpha1.VolumeManager{linear, thin} {
		if runs := deleteAtOnce(t, manager, -1); runs != 2 {
			t.Errorf("%s: %d runs of lvremove, want one for the first volume and one for the others", manager, runs)
		}
	}
}

func TestAnOpenVolumeFailsOnlyItsOwnDeletion(t *testing.T) {
	deleteAtOnce(t, linear, 4)
	deleteAtOnce(t, thin, 4)
}
