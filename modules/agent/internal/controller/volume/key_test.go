package volume_test

import (
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestVolumeWaitsForItsKeyAndLosesNothing(t *testing.T) {
	for name, of := range map[string]func(*scenario.World) *v1alpha1.Volume{"zvol": scenario.ZvolOf, "dataset": scenario.DatasetOf} {
		t.Run(name, func(t *testing.T) {
			w := scenario.NewWorld(t)
			scenario.WithPool(w)
			v := scenario.Encrypted(of(w), "key")
			w.Create(v)
			guids := map[string]bool{}
			for _, step := range []struct{ key, want, says string }{
				{"", "False/KeyMissing", "Secret distort-system/key"},
				{"canary", "False/KeyRefused", "expected 32"},
				{scenario.RightKey, "True/Carved", ""},
				{"", "False/KeyMissing", "Secret distort-system/key"},
				{scenario.OtherKey, "False/KeyRefused", "Incorrect key"},
				{scenario.RightKey, "True/Carved", ""},
			} {
				w.Must(client.IgnoreNotFound(w.API.Delete(t.Context(), scenario.Secret("key", ""))))
				if step.key != "" {
					w.Create(scenario.Secret("key", step.key))
				}
				w.Node.Reboot()
				a := w.Boot()
				a.MustSettle()
				w.MustSay(v, v1alpha1.ConditionProvisioned, step.want, step.says)
				guids[v.Status.DatasetGUID] = true
				if shown := fmt.Sprint(v, a.Events(), w.Changing(0)); strings.Contains(shown, "canary") {
					t.Errorf("a key shows in %s", shown)
				}
			}
			if left := w.Unfinished(); len(guids) != 2 || !guids[""] || len(left) > 0 {
				t.Errorf("its GUIDs were %v; %v", guids, left)
			}
		})
	}
}

func TestCopyHasTheKeyOfItsSource(t *testing.T) {
	for _, c := range []struct{ source, copy, want string }{
		{"key", "key", "True/Carved"}, {"key", "other", "False/KeyRefused"}, {"key", "", "False/CarveFailed"}, {"", "key", "False/CarveFailed"},
	} {
		w := scenario.NewWorld(t, scenario.Secret("key", scenario.RightKey), scenario.Secret("other", scenario.OtherKey))
		scenario.WithPool(w)
		w.Create(scenario.Encrypted(scenario.ZvolOf(w), c.source))
		w.Create(scenario.Encrypted(scenario.Copied(w), c.copy))
		_ = w.Boot().Settle()
		// The key goes to the copy when the source is no more.
		w.Delete(scenario.ZvolOf(w))
		_ = w.Boot().Settle()
		w.Node.Reboot()
		_ = w.Boot().Settle()
		w.MustSay(scenario.Copied(w), v1alpha1.ConditionProvisioned, c.want, "")
	}
}
