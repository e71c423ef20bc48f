package snapshot_test

import (
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/agent/internal/storage/zfs"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestAGroupIsTakenByOneCommandOnceItIsComplete(t *testing.T) {
	w := scenario.NewWorld(t)
	scenario.WithTrio(w)
	a, sources := w.Boot(), scenario.Trio(w)
	members, from := scenario.GroupOf(w, sources...), w.Calls()
	w.Create(members[0])
	w.Create(members[1])
	_ = a.Settle()
	if got, says := w.Ready(members[0]); got != "False/SourceNotReady" || !strings.Contains(says, "2 of the 3") || len(w.Changing(from)) > 0 {
		t.Fatalf("an incomplete group is %s: %s, after %v", got, says, w.Changing(from))
	}
	w.Create(members[2])
	a.MustSettle()
	taken := slices.DeleteFunc(w.Changing(from), func(call string) bool { return !strings.HasPrefix(call, "zfs snapshot") })
	if len(taken) != 1 || strings.Count(taken[0], "@") != len(members) {
		t.Errorf("the group was taken by %q", taken)
	}
	for i, s := range members {
		if got, says := w.Ready(s); got != "True/SnapshotTaken" || !s.Status.Atomic || s.Status.Size != sources[i].GetSize() {
			t.Errorf("%s is %s: %s, with %+v", s.Name, got, says, s.Status)
		}
	}

	origin := scenario.ZvolOf(w)
	w.Delete(origin)
	_ = a.Settle()
	w.MustSay(origin, v1alpha1.ConditionExported, "False/HasDependants", "waits for snapshots: group-0")
	w.Delete(members[0])
	a.MustSettle()
	if w.Reload(origin) {
		t.Errorf("the origin stays beside a clone that is in its group: %+v", origin.Status)
	}
	w.Delete(members[1])
	w.Delete(members[2])
	a.MustSettle()
	for _, s := range w.Node.Pools.Snapshots() {
		if !s.Deferred {
			t.Errorf("%s is left", s.Name)
		}
	}
}

func TestAGroupIsNotTakenWhileAMemberIsDeleted(t *testing.T) {
	w := scenario.NewWorld(t)
	scenario.WithTrio(w)
	group := scenario.GroupOf(w, scenario.Trio(w)...)
	for _, s := range group {
		w.Create(s)
	}
	w.Delete(group[1])
	from := w.Calls()
	_, err := w.Boot().Snapshots.Reconcile(t.Context(), reconcile.Request{NamespacedName: client.ObjectKeyFromObject(group[0])})
	if got, says := w.Ready(group[0]); got != "False/GroupBroken" || len(w.Changing(from)) > 0 {
		t.Errorf("%s: %s, after %v: %v", got, says, w.Changing(from), err)
	}
}

func TestAGroupIsTakenWholeOrNotAtAll(t *testing.T) {
	nameOf := func(v v1alpha1.Slice, s *v1alpha1.Snapshot) string {
		return "tank/distort/block/" + identity.ExternalID(string(v.GetUID())) + "@" + identity.SnapshotID(string(s.UID))
	}
	for name, c := range map[string]struct {
		change     func(*scenario.World, []*v1alpha1.Snapshot)
		want, says string
	}{
		"one is on a drive": {func(w *scenario.World, group []*v1alpha1.Snapshot) {
			p := w.Node.Partition("partition", scenario.VolumeSize)
			w.Create(p)
			group[1].Spec.Source = p.GetReference()
		}, "False/SourceUnsupported", "partition"},
		"one was taken alone": {func(w *scenario.World, group []*v1alpha1.Snapshot) {
			w.RunZFS("snapshot", "-o", zfs.UIDProperty+"="+string(group[0].UID), nameOf(scenario.ZvolOf(w), group[0]))
		}, "False/GroupBroken", "was taken alone"},
		"the others were destroyed": {func(w *scenario.World, group []*v1alpha1.Snapshot) {
			w.RunZFS("snapshot", "-o", zfs.UIDProperty+"="+group[0].Spec.Group.ID, nameOf(scenario.ZvolOf(w), group[0]))
		}, "False/GroupBroken", "only 1 of its 3"},
		"the space is promised": {func(w *scenario.World, _ []*v1alpha1.Snapshot) {
			w.Node.Pools.Fill("tank/distort/block/"+identity.ExternalID(string(scenario.ZvolOf(w).UID)), 60*scenario.MiB)
			w.Boot().MustSettle()
			thin := w.Node.Volume("thin", (w.StorageNode().Status.Pools[0].FreeBytes-32*scenario.MiB)&^(4*scenario.MiB-1))
			thin.Spec.Thin = true
			w.Create(thin)
			w.Boot().MustSettle()
		}, "False/NoSpace", "not promised to thin volumes"},
		"one has no space": {func(w *scenario.World, _ []*v1alpha1.Snapshot) {
			w.Node.Pools.Fill("tank/distort/block/"+identity.ExternalID(string(scenario.ZvolOf(w).UID)), 60*scenario.MiB)
			w.Node.Pools.Fill("tank", scenario.DriveSize)
		}, "False/NoSpace", "out of space"},
	} {
		t.Run(name, func(t *testing.T) {
			w := scenario.NewWorld(t)
			scenario.WithTrio(w)
			group := scenario.GroupOf(w, scenario.Trio(w)...)
			c.change(w, group)
			before := len(w.Node.Pools.Snapshots())
			for _, s := range group {
				w.Create(s)
			}
			_ = w.Boot().Settle()
			for _, s := range group {
				if got, says := w.Ready(s); got != c.want || !strings.Contains(says, c.says) {
					t.Errorf("%s is %s: %q, want %s: %q", s.Name, got, says, c.want, c.says)
				}
			}
			if after := w.Node.Pools.Snapshots(); len(after) != before {
				t.Errorf("snapshots were taken: %+v", after)
			}
		})
	}
}
