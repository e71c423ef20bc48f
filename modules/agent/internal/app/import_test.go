package app_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/distort-io/distort/modules/agent/internal/volume/volumetest"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func importFlows() []flow {
	return []flow{{
		name: "import-deleted", arrange: withLegacy, action: func(w *world) { w.create(imported(w, "disk")) },
		meanwhile: func(w *world) { w.delete(imported(w, "disk")) },
		check: func(w *world) []string {
			if left := zvolsLeft(w); !slices.Equal(left, []string{"zvol tank/disk"}) {
				return []string{fmt.Sprint("left are ", left)}
			}
			return nil
		},
	}}
}

// withLegacy is a pool with a zvol and a filesystem that somebody else made.
func withLegacy(w *world) {
	withPool(w)
	w.zfs("create", "-V", "48M", "tank/disk")
	w.zfs("create", "-o", "refquota=48M", "tank/home")
}

// imported is a Volume as distort-manager makes it of a VolumeImport.
func imported(w *world, dataset string) *v1alpha1.Volume {
	v := w.node.Volume("imported", 0)
	v.Spec.Provenance, v.Spec.DeletionPolicy = v1alpha1.ProvenanceImported, v1alpha1.DeletionRetain
	v.Spec.Adopts = &v1alpha1.Adoption{Dataset: v1alpha1.DatasetName(dataset), ImportName: "legacy"}
	return v
}

func TestImportChangesNothingOfThePool(t *testing.T) {
	for _, dataset := range []string{"disk", "home"} {
		w := newWorld(t)
		withLegacy(w)
		v, from := imported(w, dataset), w.calls()
		if dataset == "home" {
			overNFS(v)
		}
		w.create(v)
		a := w.boot()
		a.mustSettle()
		w.mustSay(v, v1alpha1.ConditionExported, "True/Exported", "")
		if found, err := a.verifier().Verify(t.Context(), w.slices()); err != nil || len(found.Broken) > 0 || v.Status.ActualCapacity != 48*mib {
			t.Errorf("%s: %d bytes, found %+v, %v", dataset, v.Status.ActualCapacity, found, err)
		}
		w.delete(v)
		a.mustSettle()
		if left := append(w.leaks(), w.changing(from)...); w.reload(v) || len(left) > 0 || w.node.NFS.Mode("tank/home") != 0 {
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
		"distort/block/" + identity.ExternalID(string(volumetest.UID("zvol-1"))): {"False/AlreadyAdopted", 0},
	} {
		w := newWorld(t)
		withLegacy(w)
		w.create(zvolOf(w))
		a := w.boot()
		a.mustSettle()
		v, from := imported(w, dataset), w.calls()
		v.Spec.DeletionPolicy = v1alpha1.DeletionDelete
		w.create(v)
		_ = a.settle()
		w.mustSay(v, v1alpha1.ConditionProvisioned, c.want, dataset)
		w.delete(v)
		a.mustSettle()
		if got := w.changing(from); w.reload(v) || len(got) != c.destroys {
			t.Errorf("%s: ran %q", dataset, got)
		}
	}
}
