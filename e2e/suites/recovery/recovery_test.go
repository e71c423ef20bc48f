// Package recovery takes away what operators lose beside power: a drive, a path, the
// processes of the product. Everything comes back by itself.
package recovery

import (
	"fmt"
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

const (
	namespace = "e2e-recovery"
	storage   = world.Storage
)

func TestNothingIsLostWhenAgentAndManagerAreKilled(t *testing.T) {
	world.ForEachBackend(t, namespace, world.Scenario{Name: "among twenty creations", Fits: world.Block, Run: killed})
}

func killed(w *world.World, b suite.Backend) {
	var volumes []*world.Volume
	for i := range 20 {
		volumes = append(volumes, w.Request(flow.Claim{Name: fmt.Sprintf("many-%d", i), Size: "16Mi"}, b.Class("tcp", "ext4")))
		if i%7 == 3 {
			for _, program := range []string{"distort-agent", "distort-manager"} {
				w.Must(w.Kill(w.T.Context(), program))
			}
		}
	}
	owners := map[string]string{}
	for _, v := range volumes {
		device := w.Bound(v).Device()
		if other := owners[device]; other != "" {
			w.T.Errorf("claims %s and %s both got %s", v.Claim, other, device)
		}
		owners[device] = v.Claim
	}
	w.Remove(volumes...)
}
