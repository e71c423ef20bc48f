package local

import (
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

func TestAZvolTakesTheConnectionWithTheUsualReadAhead(t *testing.T) {
	w := world.Open(t, namespace)
	b := w.Backends(suite.Zvol.Is)[0]
	w.Provide(b)
	v := w.Bound(w.Request(flow.Claim{Name: b.Name, Size: "32Mi"}, class(b, nil)))
	w.Start(storage, v)
	if localReads(w, v) >= 0 {
		t.Error("a zvol has a local device")
	}
	readAhead := "cat /sys/dev/block/$(mountpoint -d /var/lib/kubelet/pods/*/volumes/kubernetes.io~csi/" + v.Volume + "/mount)/queue/read_ahead_kb"
	for _, size := range []string{"32Mi", "64Mi"} {
		w.Must(w.GrowClaim(t.Context(), v.Claim, size))
		if got := w.On(storage, readAhead); got != "128" {
			t.Errorf("with %s it reads %s KiB ahead", size, got)
		}
	}
	w.Finish(v)
}
