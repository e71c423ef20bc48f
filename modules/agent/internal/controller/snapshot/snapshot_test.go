package snapshot_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/agent/internal/agenttest"
	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/agent/internal/storage/zfs/zfstest"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestSnapshotIsTakenAndWrittenOnce(t *testing.T) {
	w, a, v := scenario.ZvolExported(t)
	s := scenario.SnapshotOf(w, v)
	w.Create(s)
	if diff := cmp.Diff(map[string]int{"Snapshot/status": 1}, a.WritesDuring(a.MustSettle)); diff != "" {
		t.Errorf("writes (-want +got):\n%s", diff)
	}
	if got, says := w.Ready(s); got != "True/SnapshotTaken" {
		t.Errorf("ReadyToUse = %s: %s", got, says)
	}
	st := s.Status
	name := v.Status.DatasetPath + "@" + identity.SnapshotID(string(s.UID))
	if !st.ReadyToUse || st.Size != scenario.VolumeSize || st.CreatedAt == nil || st.BackendName != name || st.BackendGUID == "" ||
		st.PoolGUID != agenttest.PoolGUID || st.Filesystem != nil {
		t.Errorf("status = %+v", st)
	}
	if got := a.WritesDuring(a.MustSettle); len(got) != 0 {
		t.Errorf("an idle agent wrote %v", got)
	}
	w.RunZFS("destroy", name)
	from := w.Calls()
	a = w.Boot()
	a.MustSettle()
	if got := w.Changing(from); len(got) > 0 {
		t.Errorf("a snapshot that was lost was taken again: %v", got)
	}
	w.Create(scenario.Restored(w))
	_ = a.Settle()
	r := scenario.Restored(w)
	w.Reload(r)
	if got := scenario.Condition(r.Status.Conditions, v1alpha1.ConditionProvisioned); got != "False/SourceGone" {
		t.Errorf("restored from a lost snapshot: %s", got)
	}
	w.Delete(s)
	w.Delete(r)
	if err := a.Settle(); err != nil || w.Reload(s) || w.Reload(r) {
		t.Errorf("deletion of what was lost: %v", err)
	}
}

func TestSnapshotsThatCannotBeTakenSayWhy(t *testing.T) {
	destroyed := func(w *scenario.World, v *v1alpha1.Volume) {
		w.Node.Pools.SetOpen(nil)
		w.RunZFS("destroy", v.Status.DatasetPath)
	}
	for name, c := range map[string]struct {
		change func(*scenario.World, *v1alpha1.Volume, *v1alpha1.Snapshot)
		want   string
		says   string
	}{
		"a partition": {func(w *scenario.World, _ *v1alpha1.Volume, s *v1alpha1.Snapshot) {
			p := w.Node.Partition("partition", scenario.VolumeSize)
			w.Create(p)
			s.Spec.Source = p.GetReference()
		}, "False/SourceUnsupported", "no snapshots with backend kernel"},
		"no such volume": {func(_ *scenario.World, _ *v1alpha1.Volume, s *v1alpha1.Snapshot) { s.Spec.Source.Name = "other" }, "False/SourceGone", "other"},
		"another life":   {func(_ *scenario.World, _ *v1alpha1.Volume, s *v1alpha1.Snapshot) { s.Spec.Source.UID = "1" }, "False/SourceGone", "UID 1"},
		"is being deleted": {func(w *scenario.World, v *v1alpha1.Volume, _ *v1alpha1.Snapshot) {
			w.Create(w.Node.Attachment(v, scenario.Consumer)) // keeps it
			w.Delete(v)
		}, "False/SourceGone", "being deleted"},
		"the zvol is lost": {func(w *scenario.World, v *v1alpha1.Volume, _ *v1alpha1.Snapshot) { destroyed(w, v) }, "False/SourceGone", "does not exist"},
		"the zvol is another one": {func(w *scenario.World, v *v1alpha1.Volume, _ *v1alpha1.Snapshot) {
			destroyed(w, v)
			w.RunZFS("create", "-V", "64M", "-o", "distort:volume-uid="+string(v.UID), v.Status.DatasetPath)
		}, "False/SnapshotFailed", "is recorded"},
		"somebody has its name": {func(w *scenario.World, v *v1alpha1.Volume, s *v1alpha1.Snapshot) {
			w.RunZFS("snapshot", v.Status.DatasetPath+"@"+identity.SnapshotID(string(s.UID)))
		}, "False/SnapshotFailed", "distort:volume-uid"},
		"no space for what is overwritten": {func(w *scenario.World, v *v1alpha1.Volume, _ *v1alpha1.Snapshot) {
			w.Node.Pools.Fill(v.Status.DatasetPath, 60*scenario.MiB)
			w.RunZFS("create", "-V", "900M", "tank/full")
		}, "False/NoSpace", "out of space"},
		"the pool is suspended": {func(w *scenario.World, _ *v1alpha1.Volume, _ *v1alpha1.Snapshot) {
			w.Node.Pools.SetHealth("tank", "SUSPENDED")
		}, "False/SourceNotReady", "suspended"},
		"the pool is elsewhere": {func(w *scenario.World, _ *v1alpha1.Volume, _ *v1alpha1.Snapshot) { w.Node.Pools.Take("tank") }, "False/SourceNotReady", "not imported"},
	} {
		t.Run(name, func(t *testing.T) {
			w, a, v := scenario.ZvolExported(t)
			s := scenario.SnapshotOf(w, v)
			c.change(w, v, s)
			w.Create(s)
			_ = a.Settle()
			if got, says := w.Ready(s); got != c.want || !strings.Contains(says, c.says) || s.Status.ReadyToUse || s.Status.BackendGUID != "" {
				t.Errorf("ReadyToUse = %s: %q, want %s: %q", got, says, c.want, c.says)
			}
			mine := func() bool {
				return slices.ContainsFunc(w.Node.Pools.Snapshots(), func(z zfstest.Snap) bool { return z.UID == string(s.UID) })
			}
			if mine() {
				t.Errorf("a snapshot was taken: %+v", w.Node.Pools.Snapshots())
			}
		})
	}
}

// The node that formats a volume mounts it as soon as its attachment says so.
func TestSnapshotsKnowAFormatThatOnlyAnAttachmentKnows(t *testing.T) {
	w, a, v := scenario.ZvolExported(t)
	at := w.Node.Attachment(v, scenario.Consumer)
	w.Create(at)
	a.MustSettle()
	scenario.SetStatus(w, at, func(at *v1alpha1.NVMeVolumeAttachment) { at.Status.Filesystem = agenttest.Formatted(v) })
	s, c := scenario.SnapshotOf(w, v), scenario.Copied(w)
	w.Create(s)
	w.Create(c)
	if _, err := a.Snapshots.Reconcile(t.Context(), scenario.RequestOf(s)); err != nil {
		t.Fatal(err)
	}
	if _, err := a.ReconcileVolume(c); err != nil {
		t.Fatal(err)
	}
	w.Reload(s)
	w.Reload(c)
	for name, got := range map[string]*v1alpha1.FilesystemStatus{"snapshot": s.Status.Filesystem, "copy": c.Status.Filesystem} {
		if diff := cmp.Diff(agenttest.Formatted(v), got); diff != "" {
			t.Errorf("format record of the %s (-want +got):\n%s", name, diff)
		}
	}
}

// What is restored has its own identity, size, space and export, and the format
// record of its source.
func TestRestoredVolume(t *testing.T) {
	w := scenario.NewWorld(t)
	scenario.WithSnapshot(w)
	a := w.Boot()
	a.MustSettle()
	free := w.StorageNode().Status.Pools[0].FreeBytes
	r := scenario.Restored(w)
	w.Create(r)
	if diff := cmp.Diff(map[string]int{"Volume/status": 1, "StorageNode/status": 1}, a.WritesDuring(a.MustSettle)); diff != "" {
		t.Errorf("writes (-want +got):\n%s", diff)
	}
	source := scenario.ZvolOf(w)
	w.Reload(source)
	w.Reload(r)
	state, _ := w.State(r)
	if r.Status.State != v1alpha1.VolumeReadyToPublish || r.Status.ActualCapacity != scenario.Larger || r.Status.DatasetGUID == source.Status.DatasetGUID ||
		r.Status.DeviceGUID != identity.NamespaceUUID(string(r.UID)) || len(state.Namespaces) != 1 {
		t.Errorf("status = %+v, exported as %+v", r.Status, state)
	}
	if diff := cmp.Diff(agenttest.Formatted(source), r.Status.Filesystem); diff != "" {
		t.Errorf("format record (-want +got):\n%s", diff)
	}
	if now := w.StorageNode().Status.Pools[0].FreeBytes; now > free-scenario.Larger || !w.Contained(r) {
		t.Errorf("%d bytes are free, before %d: the clone has no space of its own", now, free)
	}
	for name, change := range map[string]func(*v1alpha1.Volume){
		"larger-blocks-than-its-source": func(v *v1alpha1.Volume) { v.Spec.VolBlockSize = 128 << 10 },
		"another-life-of-the-snapshot":  func(v *v1alpha1.Volume) { v.Spec.SourceSnapshot.UID = "1" },
	} {
		v := w.Node.Volume(name, scenario.Larger)
		v.Spec.SourceSnapshot = r.Spec.SourceSnapshot.DeepCopy()
		change(v)
		w.Create(v)
		_ = a.Settle()
		w.Reload(v)
		if v.Status.State != v1alpha1.VolumeError || v.Status.DatasetGUID != "" {
			t.Errorf("%s: %+v", name, v.Status)
		}
		w.Delete(v)
		a.MustSettle()
	}
}

// A snapshot outlives its volume, whose deletion waits until what is restored can take
// the snapshot over.
func TestRestoreNeedsNothingButTheSnapshot(t *testing.T) {
	w := scenario.NewWorld(t)
	scenario.WithSnapshot(w)
	a := w.Boot()
	source, r := scenario.ZvolOf(w), scenario.Restored(w)
	w.Delete(source)
	a.MustSettle()
	waitsForDependants(w, source, nil)
	if !w.Reload(source) || len(w.Node.Exports(t)) != 0 {
		t.Errorf("the source is there: %t, exports: %v", w.Reload(source), w.Node.Exports(t))
	}
	w.Create(r)
	a.MustSettle()
	works(w, r)
	works(w, scenario.SnapshotOf(w, source))
	if w.Reload(source) {
		t.Errorf("the source is still there: %s", scenario.Message(source.Status.Conditions, v1alpha1.ConditionExported))
	}
}

// Volumes, their snapshots and what was made of them are deleted in any order: each
// goes at once, or says what it waits for.
func TestFamiliesAreDeletedInAnyOrder(t *testing.T) {
	names := []string{"source", "snapshot", "restored", "copied"}
	for _, order := range permutations(names) {
		t.Run(strings.Join(order, " "), func(t *testing.T) {
			w := scenario.NewWorld(t)
			scenario.WithSnapshot(w)
			w.Create(scenario.Restored(w))
			w.Create(scenario.Copied(w))
			a := w.Boot()
			a.MustSettle()
			for i, name := range order {
				o := scenario.Family(w)[name]
				w.Delete(o)
				_ = a.Settle()
				waitsForDependants(w, o, order[:i])
				for _, other := range order[i+1:] {
					works(w, scenario.Family(w)[other])
				}
			}
			a.MustSettle()
			for _, left := range scenario.FamilyGone(w) {
				t.Errorf("left: %s", left)
			}
		})
	}
}

// waitsForDependants checks that an object which is being deleted is gone, or is a
// volume that names a snapshot which nobody has deleted yet.
func waitsForDependants(w *scenario.World, o client.Object, deleted []string) {
	w.T.Helper()
	if !w.Reload(o) {
		return
	}
	v, ok := o.(*v1alpha1.Volume)
	if !ok {
		w.T.Errorf("%s is still there", o.GetName())
		return
	}
	got, says := scenario.Condition(v.Status.Conditions, v1alpha1.ConditionExported), scenario.Message(v.Status.Conditions, v1alpha1.ConditionExported)
	if got != "False/HasDependants" || !strings.Contains(says, "waits for snapshots: snapshot-1") || slices.Contains(deleted, "snapshot") {
		w.T.Errorf("%s is still there: %s: %s", v.Name, got, says)
	}
}

// works checks that an object which nobody has deleted is as it was.
func works(w *scenario.World, o client.Object) {
	w.T.Helper()
	w.Reload(o)
	switch o := o.(type) {
	case *v1alpha1.Snapshot:
		if !o.Status.ReadyToUse {
			w.T.Errorf("the snapshot is not ready: %+v", o.Status)
		}
	case *v1alpha1.Volume:
		state, _ := w.State(o)
		found := slices.ContainsFunc(w.Node.Pools.Zvols(), func(z zfstest.Zvol) bool { return z.GUID == o.Status.DatasetGUID })
		if o.Status.State != v1alpha1.VolumeReadyToPublish || len(state.Namespaces) != 1 || !found {
			w.T.Errorf("%s is %s, exported as %+v, its zvol exists: %t", o.Name, o.Status.State, state, found)
		}
	}
}

func permutations(of []string) [][]string {
	if len(of) < 2 {
		return [][]string{slices.Clone(of)}
	}
	var out [][]string
	for i := range of {
		for _, rest := range permutations(slices.Delete(slices.Clone(of), i, i+1)) {
			out = append(out, append([]string{of[i]}, rest...))
		}
	}
	return out
}

// What others made of a volume keeps it, is named, and is not destroyed.
func TestVolumeWaitsForWhatOthersMadeOfIt(t *testing.T) {
	w, a, v := scenario.ZvolExported(t)
	w.RunZFS("snapshot", v.Status.DatasetPath+"@daily")
	w.RunZFS("clone", v.Status.DatasetPath+"@daily", "tank/theirs")
	w.Delete(v)
	_ = a.Settle()
	w.Reload(v)
	got, says := scenario.Condition(v.Status.Conditions, v1alpha1.ConditionExported), scenario.Message(v.Status.Conditions, v1alpha1.ConditionExported)
	if got != "False/HasDependants" || !strings.Contains(says, "@daily") || !strings.Contains(says, "tank/theirs") {
		t.Errorf("Exported = %s: %s", got, says)
	}
	w.RunZFS("destroy", "tank/theirs")
	_ = a.Settle()
	if w.Reload(v); !strings.Contains(scenario.Message(v.Status.Conditions, v1alpha1.ConditionExported), "@daily (which no Snapshot names)") {
		t.Errorf("waits for: %s", scenario.Message(v.Status.Conditions, v1alpha1.ConditionExported))
	}
	w.RunZFS("destroy", v.Status.DatasetPath+"@daily")
	a.MustSettle()
	if left := scenario.ZvolGone(w); len(left) > 0 {
		t.Error(left)
	}
}

// A snapshot goes when the pool answers, or when somebody gives its data up.
func TestSnapshotOfAMissingPoolWaitsForIt(t *testing.T) {
	w, a, v := scenario.ZvolExported(t)
	s := scenario.SnapshotOf(w, v)
	w.Create(s)
	a.MustSettle()
	pool := w.Node.Pools.Take("tank")
	w.Delete(s)
	_ = a.Settle()
	if got, says := w.Ready(s); got != "False/Deleting" || !strings.Contains(says, "pool is not imported") || s.Status.ReadyToUse {
		t.Errorf("ReadyToUse = %s: %s", got, says)
	}
	before := s.DeepCopy()
	s.Annotations = map[string]string{v1alpha1.AbandonDataAnnotation: string(s.UID)}
	w.Must(w.API.Patch(t.Context(), s, client.MergeFrom(before)))
	_ = a.Settle()
	if w.Reload(s) {
		t.Error("the abandoned snapshot is still there")
	}
	w.Node.Pools.Give(pool)
	if n := len(w.Node.Pools.Snapshots()); n != 1 {
		t.Errorf("%d snapshots on the pool that came back; nothing of it may be destroyed", n)
	}
}
