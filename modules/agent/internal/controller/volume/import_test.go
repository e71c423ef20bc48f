package volume_test

import (
	"testing"

	"github.com/distort-io/distort/modules/agent/internal/agenttest"
	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestImportChangesNothingOfThePool(t *testing.T) {
	for _, dataset := range []string{"disk", "home"} {
		w := scenario.NewWorld(t)
		scenario.WithLegacy(w)
		v, from := scenario.Imported(w, dataset), w.Calls()
		if dataset == "home" {
			scenario.OverNFS(v)
		}
		w.Create(v)
		a := w.Boot()
		a.MustSettle()
		w.MustSay(v, v1alpha1.ConditionExported, "True/Exported", "")
		if found, err := a.Verifier().Verify(t.Context(), w.AllVolumes()); err != nil || len(found.Broken) > 0 || v.Status.ActualCapacity != 48*scenario.MiB {
			t.Errorf("%s: %d bytes, found %+v, %v", dataset, v.Status.ActualCapacity, found, err)
		}
		w.Delete(v)
		a.MustSettle()
		if left := append(w.Leaks(), w.Changing(from)...); w.Reload(v) || len(left) > 0 || w.Node.NFS.Mode("tank/home") != 0 {
			t.Errorf("%s: %v", dataset, left)
		}
	}
}

// Only what was adopted is destroyed, and only when the policy says so.
func TestImportWithPolicyDelete(t *testing.T) {
	for dataset, c := range map[string]struct {
		want     string
		destroys int
	}{
		"disk": {"True/Carved", 1}, "none": {"False/DatasetNotFound", 0}, "home": {"False/DatasetTypeMismatch", 0},
		"distort/block/" + identity.ExternalID(string(agenttest.UID("zvol-1"))): {"False/AlreadyAdopted", 0},
	} {
		w := scenario.NewWorld(t)
		scenario.WithLegacy(w)
		w.Create(scenario.ZvolOf(w))
		a := w.Boot()
		a.MustSettle()
		v, from := scenario.Imported(w, dataset), w.Calls()
		v.Spec.DeletionPolicy = v1alpha1.DeletionDelete
		w.Create(v)
		_ = a.Settle()
		w.MustSay(v, v1alpha1.ConditionProvisioned, c.want, dataset)
		w.Delete(v)
		a.MustSettle()
		if got := w.Changing(from); w.Reload(v) || len(got) != c.destroys {
			t.Errorf("%s: ran %q", dataset, got)
		}
	}
}
