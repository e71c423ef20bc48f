package volume_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/agent/internal/host/pci"
	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// reported are the orphans after a scan.
func reported(w *scenario.World, a *scenario.Agent) []v1alpha1.Orphan {
	_, err := a.Reporter.Reconcile(w.T.Context(), reconcile.Request{NamespacedName: client.ObjectKey{Name: scenario.NodeName}})
	w.Must(errors.Join(err, a.Pools.Publish(w.T.Context())))
	d, n := w.Node.Device(), w.Node.StorageNode()
	w.Reload(d)
	w.Reload(n)
	var sum int64
	for _, o := range d.Status.Orphans {
		sum += o.Size
	}
	if used := eligibility.LoadOf(d).Used; used != sum {
		w.T.Errorf("%d bytes count as used, and the orphans have %d", used, sum)
	}
	return append(d.Status.Orphans, n.Status.Orphans...)
}

// labelled is the label that each object of a backup should have left, by its name on the medium.
func labelled(w *scenario.World) map[string]string {
	all := map[string]string{}
	var snapshots v1alpha1.SnapshotList
	w.Must(w.API.List(w.T.Context(), &snapshots))
	for _, v := range w.AllVolumes() {
		all[medium.Name(v)] = medium.LabelOf(v).String()
		for _, s := range snapshots.Items {
			if s.Spec.Source == v.GetReference() {
				all[medium.Name(&s)] = medium.SnapshotLabelOf(&s, v).String() + " of " + medium.Name(v)
			}
		}
	}
	return all
}

func TestOrphansAreReportedWithTheirLabels(t *testing.T) {
	for name, world := range everyBackend() {
		if name == "import" || name == "snapshot of a deleted zvol" {
			continue
		}
		t.Run(name, func(t *testing.T) {
			w := world(t)
			a := w.Boot()
			a.MustSettle()
			if orphans := reported(w, a); len(orphans) > 0 {
				t.Errorf("with all objects there are the orphans %+v", orphans)
			}
			want, backup := labelled(w), w.LoseObjects()
			w.Node.Reboot()
			a = w.Boot()
			got := map[string]string{}
			for _, o := range reported(w, a) {
				if got[o.Name] = o.Label; o.Source != "" {
					got[o.Name] += " of " + o.Source
				}
			}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("(-objects +orphans):\n%s", diff)
			}
			for _, o := range backup {
				if _, ok := o.(*v1alpha1.NVMeVolumeAttachment); !ok {
					w.Create(o)
				}
			}
			if orphans := reported(w, a); len(orphans) > 0 {
				t.Errorf("after the restore there are the orphans %+v", orphans)
			}
		})
	}
}

func TestAStoreIsReadOnlyWithAClaim(t *testing.T) {
	w := scenario.NewSPDKWorld(t)
	w.Exported()
	w.LoseObjects()
	d := w.Node.Device()
	scenario.SetStatus(w, d, func(d *v1alpha1.NVMeDevice) { d.Status.ClaimRef = nil })
	w.Node.Reboot()
	orphans := reported(w, w.Boot())
	w.Reload(d)
	if media := scenario.Condition(d.Status.Conditions, v1alpha1.ConditionMediaUsable); media != "True/OwnLabel" || len(orphans) > 0 || w.Node.Sysfs.Driver(d.Spec.PCIAddress) != pci.NVMe {
		t.Errorf("the drive is %s with driver %s and the orphans %v", media, w.Node.Sysfs.Driver(d.Spec.PCIAddress), orphans)
	}
}

// Version 0.0.1 wrote no UID on a drive, so such a volume is recovered under another.
func TestAVolumeThatIsRecoveredAndRestoredHasOneObject(t *testing.T) {
	scenario.OnEachTarget(t, func(t *testing.T, on scenario.Site) {
		w := on.Open(t)
		_, first := w.Exported()
		recovered := scenario.RecoveredAs(w, "recovered", first)
		restored := w.LoseObjects()[0].(*v1alpha1.NVMePartition)
		w.Node.Reboot()
		w.Create(recovered)
		a := w.Boot()
		a.MustSettle()
		scenario.GrowTo(w, recovered, 2*scenario.VolumeSize)
		w.Create(restored)
		a.MustSettle()
		w.Reload(restored)
		if _, exported := w.State(restored); exported || scenario.Condition(restored.Status.Conditions, v1alpha1.ConditionProvisioned) != "False/DuplicateObject" {
			t.Errorf("the second object is exported: %t, with %+v", exported, restored.Status.Conditions)
		}
		w.Delete(restored)
		a.MustSettle()
		w.Reload(recovered)
		if f := recovered.Status.Filesystem; w.Reload(restored) || w.Node.VolumeSizes()[scenario.DeviceID(first)] != 2*scenario.VolumeSize || f == nil || f.UUID != v1alpha1.AnyFilesystemUUID {
			t.Errorf("the drive has %v, and the recovered volume %+v", w.Node.VolumeSizes(), recovered.Status)
		}
		for _, problem := range slices.Concat(w.Leaks(), w.Unfinished()) {
			t.Error(problem)
		}
		deleteAll(w, a, []client.Object{recovered})
	})
}
