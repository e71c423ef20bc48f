package initiator_test

import (
	"context"
	"errors"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
)

// churnVariable lists subsystems that admit any host, as NQN=portal with blanks between them.
const churnVariable = "DISTORT_TEST_CHURN"

// The kernel panics when an attribute is read at the wrong moment of a controller's end, so
// a failure of this test is a dead machine.
func TestChurnOnTheRunningKernel(t *testing.T) {
	const connects = 1000
	subsystems := strings.Fields(os.Getenv(churnVariable))
	if len(subsystems) == 0 {
		t.Skip("set " + churnVariable + "; needs root, a target and a kernel of its own")
	}
	i, host := initiator.New(initiator.Options{}), identity.HostNQN("churn")
	churning, done := context.WithCancel(t.Context())
	var checks, made, lost atomic.Int64
	var checker, workers sync.WaitGroup
	checker.Go(func() {
		// More often, and an emulated CPU does little else.
		for next := time.Tick(200 * time.Millisecond); churning.Err() == nil; <-next {
			if _, err := i.Paths(identity.IsHostNQN); err != nil {
				t.Error(err)
			}
			checks.Add(1)
		}
	})
	for _, subsystem := range subsystems {
		nqn, text, _ := strings.Cut(subsystem, "=")
		portal, err := initiator.ParsePortal(text)
		if err != nil {
			t.Fatal(err)
		}
		target := initiator.Target{
			NQN: nqn, HostNQN: host, HostID: identity.HostIDOf(host), Portals: []initiator.Portal{portal},
			Params: initiator.Params{ReconnectDelay: new(1), IOQueues: new(1), QueueSize: new(16)},
		}
		workers.Go(func() {
			for made.Load() < connects && !t.Failed() {
				ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
				switch err := i.Connect(ctx, target); {
				case err == nil:
					made.Add(1)
				case errors.Is(err, context.DeadlineExceeded), errors.Is(err, initiator.ErrUnsupported), lost.Add(1) > connects:
					t.Error(err)
				}
				if err := i.Disconnect(ctx, nqn); err != nil {
					t.Error(err)
				}
				cancel()
			}
		})
	}
	workers.Wait()
	done()
	checker.Wait()
	if paths, err := i.Paths(func(nqn string) bool { return nqn == host }); err != nil || len(paths) > 0 {
		t.Errorf("paths %v are left: %v", paths, err)
	}
	t.Logf("%d connects and disconnects, %d more that met a lost path, %d health checks", made.Load(), lost.Load(), checks.Load())
}
