package upkeep

import (
	"context"
	"encoding/json"
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

// A thin volume gets only discards, as an idle one does in its weekly trim.
func TestDiscardsAreNotShownAsWaiting(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-discards")
	w.Provide(suite.Thin)
	class := classOn(suite.Thin, "", oneNode, map[string]string{"keep-alive-tmo": "15"})
	v := w.Bound(w.Request(flow.Claim{Name: "data", Size: "64Mi", Block: true}, class))
	w.Start(world.NodeA, v)
	w.In(v.Name, "dd if=/dev/urandom of="+flow.DevicePath+" bs=1M count=16 conv=fsync 2>/dev/null")
	awaitTop(w, v, "is idle", func(l load) bool { return !l.Waiting })

	const trim = "fio --name=trim --filename=" + flow.DevicePath + " --rw=randtrim --bs=64k --size=64m --direct=1 --thread --numjobs=4" +
		" --time_based --runtime=40 --group_reporting --output-format=json --output=/tmp/fio"
	w.In(v.Name, "echo running >/tmp/status; (set +e; "+trim+"; echo $? >/tmp/next; mv /tmp/next /tmp/status) >/tmp/log 2>&1 &")
	var status string
	var samples, waiting, discarding int
	w.Must(w.Eventually(t.Context(), "the discards end", func(context.Context) (string, error) {
		var all []load
		w.Must(json.Unmarshal([]byte(w.Distort("top", "-n", w.Namespace, "-o", "json")), &all))
		for _, l := range all {
			samples++
			if l.Waiting {
				waiting++
			}
			if l.DiscardsPerSecond > 0 {
				discarding++
			}
		}
		status = w.In(v.Name, "cat /tmp/status")
		if status == "running" {
			return "fio runs", nil
		}
		return "", nil
	}))

	if status != "0" {
		t.Fatalf("fio has ended with status %s: %s", status, w.In(v.Name, "cat /tmp/log"))
	}
	var report struct{ Jobs []struct{ Trim fioTotals } }
	w.Must(json.Unmarshal([]byte(w.In(v.Name, "cat /tmp/fio")), &report))
	discards := report.Jobs[0].Trim.Operations
	if discards <= 100 {
		t.Fatalf("fio has sent only %.0f discards", discards)
	}
	if waiting > 0 {
		t.Errorf("top says Waiting in %d of %d samples, while %.0f discards succeeded", waiting, samples, discards)
	}
	if discarding == 0 {
		t.Errorf("none of %d samples shows the %.0f discards", samples, discards)
	}
	w.Finish(v)
}
