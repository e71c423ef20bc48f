package maintenance

import (
	"fmt"
	"testing"
	"time"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

// writeBlock returns a script that writes one block of a volume to its storage, beside world.File.
func writeBlock(v *world.Volume, block int) string {
	return fmt.Sprintf("echo kept | dd of=%s bs=4096 seek=%d conv=sync,notrunc,fsync 2>/dev/null", blockFile(v), block)
}

func blockFile(v *world.Volume) string {
	if v.Block {
		return flow.DevicePath
	}
	return world.File + ".blocks"
}

func TestMigratedAndCopiedVolumesKeepTheTimeoutsOfTheirClass(t *testing.T) {
	// The keep-alive takes up to 23 s to notice an outage. The rest of the latest time is for a slow machine.
	const timeout, latest = 10 * time.Second, 2 * time.Minute
	w, ctx := world.OpenForReplicas(t, "e2e-timeouts"), t.Context()
	w.Provide(suite.Partition)
	givesUp := class(map[string]string{"ctrl-loss-tmo": "10", "reconnect-delay": "5"})
	failsFast := class(map[string]string{"fast-io-fail-tmo": "10", "reconnect-delay": "5"})
	files := onFirst(w, givesUp, flow.Claim{Name: "files"})[0]
	raw := onFirst(w, failsFast, flow.Claim{Name: "raw", Block: true})[0]
	w.Start(world.NodeA, files, raw)
	sum := w.Write(files)
	for _, v := range []*world.Volume{files, raw} {
		migrate(w, v, "--to", second)
		mustSettleOn(w, v, second)
	}
	clone := w.Bound(w.Request(flow.Claim{Name: "clone", Size: "32Mi", From: flow.FromClaim(files.Claim)}, failsFast))
	w.Start(world.NodeA, clone)
	all := []*world.Volume{raw, files, clone}
	for _, v := range all {
		w.In(v.Name, writeBlock(v, 0))
	}
	w.Until("each connection has the timeout of its class", world.NodeA, "cat /sys/class/nvme/*/*_tmo | sort | xargs", "10 10 10 off off off")

	w.Part("their I/O fails in an outage", func(w *world.World) {
		began := time.Now()
		for _, storage := range []string{second, first, third} { // the clone may be on any of them
			heal := w.Cut(world.NodeA, storage)
			defer heal()
		}
		for _, v := range all {
			w.In(v.Name, "! "+writeBlock(v, 1))
			waited := time.Since(began)
			w.T.Logf("a write to %s has failed after %s", v.Claim, waited.Round(time.Second))
			if waited < timeout || waited > latest {
				w.T.Errorf("want the failure after %s to %s", timeout, latest)
			}
		}
		// A filesystem fails for good when its journal cannot be written.
		w.In(clone.Name, "touch "+blockFile(clone)+" || true; sync; ! "+writeBlock(clone, 2))
	})
	w.Part("the pod of the raw volume goes on", func(w *world.World) {
		if got := w.In(raw.Name, "until "+writeBlock(raw, 1)+"; do sleep 1; done; head -n 1 "+blockFile(raw)); got != "kept" {
			w.T.Errorf("%s begins with %q", raw.Claim, got)
		}
	})
	w.Part("the next pods have the files", func(w *world.World) {
		for _, v := range []*world.Volume{files, clone} {
			_, err := w.WaitEvent(ctx, "PersistentVolumeClaim", v.Claim, world.VolumeFailed, world.NodeA)
			w.Must(err)
			old := v.Name
			v.Name += "-next"
			w.Start(world.NodeA, v)
			w.Must(w.DeletePod(ctx, old))
			w.MustHave(v, sum)
			if got := w.In(v.Name, writeBlock(v, 1)+"; head -n 1 "+blockFile(v)); got != "kept" {
				w.T.Errorf("%s begins with %q", v.Claim, got)
			}
		}
	})
	w.Finish(all...)
}
