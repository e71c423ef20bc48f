package volume_test

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/agent/internal/agenttest"
	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// onMedium is what the objects say of their data, by name.
func onMedium(w *scenario.World) map[string]string {
	all := map[string]string{}
	for _, s := range w.AllVolumes() {
		switch s := s.(type) {
		case *v1alpha1.NVMePartition:
			if s.Status.Backend != nil {
				all[s.Name] = scenario.DeviceID(s) + " " + s.Status.VolumeHandle + " " + s.Status.NQN + " " + s.Status.NamespaceUUID
			}
		case *v1alpha1.Volume:
			all[s.Name] = s.Status.DatasetGUID + " " + s.Status.TargetNQN + " " + s.Status.DeviceGUID + " " + s.Status.ExportPath
		}
	}
	var snapshots v1alpha1.SnapshotList
	w.Must(w.API.List(w.T.Context(), &snapshots))
	for _, s := range snapshots.Items {
		if all[s.Name] = s.Status.BackendGUID + " " + string(s.Status.PoolGUID); s.Status.Filesystem != nil {
			all[s.Name] += " " + s.Status.Filesystem.UUID
		}
	}
	return all
}

// everyBackend has a world with each kind of volume and snapshot.
func everyBackend() map[string]func(*testing.T) *scenario.World {
	copies := func(w *scenario.World) *scenario.World {
		w.Create(scenario.LvolRestored(w))
		w.Create(scenario.LvolCopied(w))
		return w
	}
	with := func(w *scenario.World, steps ...func(*scenario.World)) *scenario.World {
		for _, step := range steps {
			step(w)
		}
		return w
	}
	family := func(w *scenario.World) { w.Create(scenario.Restored(w)); w.Create(scenario.Copied(w)) }
	return map[string]func(*testing.T) *scenario.World{
		"partition": func(t *testing.T) *scenario.World { return with(scenario.NewWorld(t), scenario.CreateVolume) },
		"lvm": func(t *testing.T) *scenario.World {
			return with(scenario.NewLVMWorld(t, v1alpha1.VolumeManagerLVM), scenario.CreateVolume)
		},
		"lvm-thin": func(t *testing.T) *scenario.World {
			return copies(with(scenario.NewLVMWorld(t, v1alpha1.VolumeManagerLVMThin), scenario.ThinOverwritten))
		},
		"spdk": func(t *testing.T) *scenario.World {
			return copies(with(scenario.NewSPDKWorld(t), scenario.Overwritten))
		},
		"zvol": func(t *testing.T) *scenario.World { return with(scenario.NewWorld(t), scenario.WithSnapshot, family) },
		"snapshot of a deleted zvol": func(t *testing.T) *scenario.World {
			return with(scenario.NewWorld(t), scenario.WithSnapshot, func(w *scenario.World) {
				w.Create(scenario.Restored(w))
				w.Boot().MustSettle()
				w.Delete(scenario.ZvolOf(w))
			})
		},
		"dataset": func(t *testing.T) *scenario.World {
			return with(scenario.NewPoolWorld(t), func(w *scenario.World) { w.Create(scenario.DatasetOf(w)) })
		},
		"import": func(t *testing.T) *scenario.World {
			return with(scenario.NewWorld(t), scenario.WithLegacy, func(w *scenario.World) { w.Create(scenario.Imported(w, "disk")) })
		},
	}
}

func TestRestoredObjectsFindTheirData(t *testing.T) {
	for name, world := range everyBackend() {
		for _, order := range []string{"volumes last", "volumes first"} {
			t.Run(name+"/"+order, func(t *testing.T) {
				w := world(t)
				w.Boot().MustSettle()
				before, backup := onMedium(w), w.LoseObjects()
				if order == "volumes first" {
					slices.Reverse(backup)
				}
				w.Node.Reboot()
				a := w.Boot()
				for _, o := range backup {
					if _, ok := o.(*v1alpha1.NVMeVolumeAttachment); !ok {
						w.Create(o)
						_ = a.Settle() // it may wait for what comes later
					}
				}
				a.MustSettle()
				if diff := cmp.Diff(before, onMedium(w)); diff != "" {
					t.Errorf("(-before +restored):\n%s", diff)
				}
				for _, problem := range slices.Concat(w.Leaks(), w.Unfinished()) {
					t.Error(problem)
				}
				checkFormatRecords(w)
				deleteAll(w, a, backup)
			})
		}
	}
}

func checkFormatRecords(w *scenario.World) {
	for _, s := range w.AllVolumes() {
		want := identity.FilesystemUUID(string(agenttest.UID(s.GetName())))
		if s.GetSource() != (v1alpha1.VolumeSource{}) {
			want = v1alpha1.AnyFilesystemUUID
		}
		switch got := s.GetFilesystemStatus(); {
		case s.IsImported(), s.GetFilesystem() == "":
			if got != nil {
				w.T.Errorf("%s has the format record %+v", s.GetName(), got)
			}
		case got == nil || got.FormattedAt == nil || got.UUID != want || got.Type != v1alpha1.Ext4:
			w.T.Errorf("%s has the format record %+v, want a finished one with UUID %s", s.GetName(), got, want)
		}
	}
}

func deleteAll(w *scenario.World, a *scenario.Agent, all []client.Object) {
	for _, o := range all {
		w.Must(client.IgnoreNotFound(w.API.Delete(w.T.Context(), o)))
	}
	a.MustSettle()
	if left := slices.Concat(w.Leaks(), w.Node.VolumeIDs()); len(left) > 0 || len(onMedium(w)) > 0 {
		w.T.Errorf("after the deletion there are %v and %v", left, onMedium(w))
	}
}

func TestARestoredDatasetKeepsTheModeOfItsRoot(t *testing.T) {
	w, _, v := scenario.ZvolExported(t, func(v *v1alpha1.Volume) { scenario.OverNFS(v) })
	w.Must(w.Node.NFS.Chmod(v.Status.ExportPath, 0o750))
	scenario.RestoreObjects(w)
	w.Boot().MustSettle()
	if mode := w.Node.NFS.Mode(v.Status.DatasetPath); mode != 0o750 {
		t.Errorf("the root has mode %o", mode)
	}
}

// The backup has node A. Since then B has attached, and still writes.
func TestARestoreLeavesNoWriter(t *testing.T) {
	w, a, p := scenario.Exported(t)
	old := w.AttachUniquely(p, "a")
	a.MustSettle()
	w.Delete(old)
	a.MustSettle()
	later := w.AttachUniquely(p, "b")
	a.MustSettle()
	writer := w.Connect(later, p)
	restored := w.LoseObjects()[1]

	old.UID, old.ResourceVersion = "", ""
	w.Create(old)
	w.Create(restored)
	_ = a.Settle() // it refuses the attachment
	if state, _ := w.State(p); len(state.AllowedHosts) > 0 || writer.Write(identity.NSID, "late") == nil {
		t.Errorf("hosts %v are admitted, or B still writes", state.AllowedHosts)
	}
	if w.Reload(old); scenario.Condition(old.Status.Conditions, v1alpha1.ConditionAccessReady) != "False/GrantFailed" {
		t.Errorf("the restored attachment has %+v", old.Status.Conditions)
	}
	w.Delete(old)
	a.MustSettle()
	w.Reload(p)
	next := w.AttachUniquely(p, "c")
	a.MustSettle()
	w.Must(w.Connect(next, p).Write(identity.NSID, "new"))
}

func TestARestoredObjectCreatesNothing(t *testing.T) {
	w := scenario.NewLVMWorld(t, v1alpha1.VolumeManagerLVMThin)
	scenario.ThinOverwritten(w)
	backup := w.LoseObjects()
	for _, o := range backup {
		w.Create(o.DeepCopyObject().(client.Object))
	}
	a := w.Boot()
	a.MustSettle()
	deleteAll(w, a, backup)

	// The backup is older than the deletion.
	for _, o := range backup {
		w.Create(o)
	}
	_ = a.Settle()
	p := scenario.VolumeOf(w)
	w.Reload(p)
	snapshot, _ := w.Ready(scenario.LvolSnapshot(w))
	if got := scenario.Condition(p.Status.Conditions, v1alpha1.ConditionProvisioned); got != "False/DataLoss" || snapshot != got || len(w.Node.VolumeIDs()) > 0 {
		t.Errorf("the volume is %s, its snapshot %s, and the drive has %v", got, snapshot, w.Node.VolumeIDs())
	}
}

func TestABackupWithoutHandlesWaitsForThem(t *testing.T) {
	w := scenario.NewLVMWorld(t, v1alpha1.VolumeManagerLVMThin)
	p := w.Node.Partition("pvc-"+string(agenttest.UID("claim of a pod")), scenario.VolumeSize)
	s := w.Node.Snapshot("s", p)
	p.Generation++ // by its placement
	w.Create(p)
	w.Create(s)
	a := w.Boot()
	a.MustSettle()
	before, handles := onMedium(w), map[client.Object]string{p: v1alpha1.HandleOf(p).String(), s: v1alpha1.HandleOf(s).String()}
	for _, o := range w.LoseObjects() {
		o.SetAnnotations(nil)
		w.Create(o)
	}
	for _, next := range []client.Object{p, s} {
		_ = a.Settle()
		w.Reload(next)
		got, _ := w.Ready(s)
		if next == client.Object(p) {
			got = scenario.Condition(p.Status.Conditions, v1alpha1.ConditionProvisioned)
		}
		if got != "False/HandleUnknown" || len(w.Node.VolumeIDs()) != 2 {
			t.Fatalf("%s is %s, and the drive has %v", next.GetName(), got, w.Node.VolumeIDs())
		}
		next.SetAnnotations(map[string]string{v1alpha1.HandleAnnotation: handles[next]})
		w.Must(w.API.Update(t.Context(), next))
	}
	a.MustSettle()
	before[s.Name] += " " + identity.FilesystemUUID(string(v1alpha1.OriginalUID(p)))
	if diff := cmp.Diff(before, onMedium(w)); diff != "" {
		t.Errorf("(-before +restored):\n%s", diff)
	}
}
