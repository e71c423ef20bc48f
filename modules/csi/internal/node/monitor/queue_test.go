package monitor_test

import (
	"context"
	"maps"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"

	"github.com/distort-io/distort/modules/csi/internal/node/monitor"
	"github.com/distort-io/distort/modules/csi/internal/node/stack"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
)

// fullNode has one processor, and many volumes that have each lost a replica.
type fullNode struct {
	host
	processor chan struct{}
	volumes   map[layer.Volume]stack.Symptoms
	// done has an F for each failover, an R for each repair, and a T for each timeout.
	done string
	// apiBack is when failovers begin to succeed.
	apiBack time.Time
}

func (n *fullNode) Survey() (map[layer.Volume]stack.Symptoms, error) {
	n.Lock()
	defer n.Unlock()
	return maps.Clone(n.volumes), nil
}

func (n *fullNode) work(ctx context.Context, v layer.Volume, kind string, then stack.Symptoms) (string, error) {
	if v.UID == "hangs" {
		<-ctx.Done()
		return "", ctx.Err()
	}
	if time.Now().Before(n.apiBack) {
		return "", nil
	}
	for range 10 {
		n.processor <- struct{}{}
		<-time.After(10 * time.Millisecond)
		<-n.processor
	}
	n.Lock()
	defer n.Unlock()
	if ctx.Err() != nil {
		kind = "T"
	}
	n.done, n.volumes[v] = n.done+kind, then
	return "", nil
}

func (n *fullNode) FailOver(ctx context.Context, v layer.Volume) (string, error) {
	return n.work(ctx, v, "F", stack.Symptoms{Text: "old devices"})
}

func (n *fullNode) Repair(ctx context.Context, v layer.Volume) (string, error) {
	return n.work(ctx, v, "R", stack.Symptoms{})
}

// failOver returns what such a node has done after some time.
func failOver(t *testing.T, working, hanging int, outage, after time.Duration) (done string) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	synctest.Test(t, func(t *testing.T) {
		n := &fullNode{apiBack: time.Now().Add(outage), processor: make(chan struct{}, 1), volumes: map[layer.Volume]stack.Symptoms{}}
		for uid, count := range map[string]int{"works": working, "hangs": hanging} {
			for i := range count {
				n.volumes[layer.Volume{ID: strconv.Itoa(i), UID: uid}] = stack.Symptoms{Text: "no live path", Urgency: stack.Failover}
			}
		}
		ctx, cancel := context.WithCancel(t.Context())
		time.AfterFunc(after, func() {
			n.Lock()
			defer n.Unlock()
			done = n.done
			cancel()
		})
		monitor.Run(ctx, n, monitor.NewAlarm(), logr.Discard())
	})
	return done
}

func TestAllVolumesFailOverBeforeAnyIsTidied(t *testing.T) {
	if done := failOver(t, 100, 0, 0, time.Minute); !strings.HasPrefix(done, strings.Repeat("F", 100)+strings.Repeat("R", 100)) {
		t.Errorf("the order is %s", done)
	}
}

func TestADeadlineBeginsWhenTheRepairDoes(t *testing.T) {
	if done := failOver(t, 1000, 0, 0, 4*time.Minute); strings.Contains(done, "T") || strings.Count(done, "F") != 1000 {
		t.Errorf("%d failovers and %d timeouts", strings.Count(done, "F"), strings.Count(done, "T"))
	}
}

func TestRepairsThatHangHoldNoPlace(t *testing.T) {
	if done := failOver(t, 10, 30, 0, 15*time.Second); !strings.HasPrefix(done, strings.Repeat("F", 10)+strings.Repeat("R", 10)) {
		t.Errorf("beside them were done: %s", done)
	}
}

func TestAFailoverThatIsRepeatedStillOnlyReleasesIO(t *testing.T) {
	if done := failOver(t, 30, 0, 5*time.Second, time.Minute); strings.Count(done, "F") != 30 {
		t.Errorf("the order is %s", done)
	}
}
