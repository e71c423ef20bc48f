package volume_test

import (
	"strings"
	"testing"

	"github.com/distort-io/distort/modules/agent/internal/agenttest"
	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestAnotherPoolStopsNoVolume(t *testing.T) {
	declare := func(w *scenario.World) {
		n := w.StorageNode()
		n.Spec.AuthoritativePoolGUIDs = append(n.Spec.AuthoritativePoolGUIDs, elsewhere)
		w.Must(w.API.Update(w.T.Context(), n))
	}
	load := func(w *scenario.World) { w.Node.Pools.Import("found", string(elsewhere), scenario.DriveSize) }
	for name, c := range map[string]struct {
		change    func(*scenario.World)
		available string
		ready     int
	}{
		"imported and not declared": {load, "absent", 1},
		"declared and not imported": {declare, "False/PoolIdentityMismatch", 1},
		"added":                     {func(w *scenario.World) { load(w); declare(w) }, "absent", 2},
		"suspended":                 {func(w *scenario.World) { load(w); declare(w); w.Node.Pools.SetHealth("found", "SUSPENDED") }, "False/PoolIdentityMismatch", 1},
	} {
		t.Run(name, func(t *testing.T) {
			w, _, old := scenario.ZvolExported(t)
			c.change(w)
			fresh, from := w.Node.Volume("zvol-2", scenario.VolumeSize), w.Calls()
			w.Create(fresh)
			w.Node.Reboot()
			w.Boot().MustSettle()
			for _, v := range []*v1alpha1.Volume{old, fresh} {
				if w.Reload(v); scenario.Condition(v.Status.Conditions, v1alpha1.ConditionExported) != "True/Exported" || len(w.Node.Exports(t)) != 2 {
					t.Errorf("%s: %+v", v.Name, v.Status.Conditions)
				}
			}
			n, ready := w.StorageNode(), 0
			for _, p := range n.Status.Pools {
				if p.Ready {
					ready++
				}
				if p.InUse != (p.GUID == agenttest.PoolGUID) {
					t.Errorf("pool %+v", p)
				}
			}
			if got := scenario.Condition(n.Status.Conditions, v1alpha1.ConditionPoolsAvailable); got != c.available || ready != c.ready {
				t.Errorf("%d pools are ready, and PoolsAvailable is %q: %+v", ready, got, n.Status.Conditions)
			}
			if changes := strings.Join(w.Changing(from), "\n"); strings.Contains(changes, "found") {
				t.Errorf("the other pool was changed: %s", changes)
			}
		})
	}
}
