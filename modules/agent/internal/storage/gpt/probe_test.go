package gpt_test

import (
	"context"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt/gpttest"
)

// slowProber takes a second of the test's own clock for each probe, and counts them.
type slowProber struct {
	gpt.Prober
	probes int
}

func (p *slowProber) Probe(ctx context.Context, d inventory.Drive) media.Finding {
	p.probes++
	<-time.After(time.Second)
	return p.Prober.Probe(ctx, d)
}

func TestCallsThatWaitTogetherShareAProbe(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := gpttest.NewDrive("FAKE0001", 1<<30)
		if err := d.Manager(t).Init(t.Context(), d.Inventory()); err != nil {
			t.Fatal(err)
		}
		prober := &slowProber{Prober: media.NewProber(d.Runner(), d, d)}
		m, err := gpt.New(gpt.Config{Runner: d.Runner(), Tables: d, Prober: prober, Kernel: d, Blocks: d})
		if err != nil {
			t.Fatal(err)
		}
		create := func(i int) {
			if _, err := m.Create(t.Context(), d.Inventory(), gpttest.SpecOf(strconv.Itoa(i), 1)); err != nil {
				t.Error(err)
			}
		}
		var all sync.WaitGroup
		for i := range 30 {
			all.Go(func() { create(i) })
			synctest.Wait() // or else all could join the first probe
		}
		if all.Wait(); prober.probes != 2 {
			t.Errorf("30 calls at once made %d probes, want 2: the first began before the others were made", prober.probes)
		}
		if create(30); prober.probes != 3 {
			t.Error("a later call relied on an earlier probe")
		}
	})
}
