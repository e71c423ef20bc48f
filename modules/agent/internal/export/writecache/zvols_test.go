package writecache

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/distort-io/distort/modules/agent/internal/host/command"
	"github.com/distort-io/distort/modules/agent/internal/storage/zfs/zfstest"
)

// slowRunner lets each program take a second of the test's clock.
type slowRunner struct{ command.Runner }

func (s slowRunner) Run(ctx context.Context, c command.Cmd) (command.Result, error) {
	<-time.After(time.Second)
	return s.Runner.Run(ctx, c)
}

func TestZvolsThatWaitTogetherShareARead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const zvols = 30
		host := zfstest.NewHost()
		host.Import("tank", "1", 1<<30)
		for i := range zvols {
			if _, err := host.Runner().Run(t.Context(), command.New("zfs", "create", "-V", "4M", fmt.Sprint("tank/v", i))); err != nil {
				t.Fatal(err)
			}
		}
		// The last zvol is missing. The second agent finds the others set.
		for _, sets := range []int{zvols + 1, 1} {
			z, before := NewZvols(slowRunner{host.Runner()}), len(host.Runner().Calls())
			var all sync.WaitGroup
			for i := range zvols + 1 {
				all.Go(func() {
					if err := z.syncAlways(t.Context(), fmt.Sprint("tank/v", i)); (err != nil) != (i == zvols) {
						t.Errorf("zvol %d: %v", i, err)
					}
				})
				synctest.Wait()
			}
			all.Wait()
			ran := map[string]int{}
			for _, c := range host.Runner().Calls()[before:] {
				ran[c.Args[0]]++
			}
			if ran["get"] != 2 || ran["set"] != sets {
				t.Errorf("zfs ran %v, want get twice and set %d times", ran, sets)
			}
		}
	})
}
