package rebalance

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/network"
)

func TestWhatKeepsAVolumeOffAnEmptyDrive(t *testing.T) {
	type partition = v1alpha1.NVMePartition
	promise := func(w *world, v *partition) {
		w.add(&corev1.PersistentVolume{ObjectMeta: named("pv"), Spec: corev1.PersistentVolumeSpec{
			PersistentVolumeSource: corev1.PersistentVolumeSource{CSI: &corev1.CSIPersistentVolumeSource{Driver: v1alpha1.DriverName, VolumeHandle: v1alpha1.HandleOf(v).String()}},
			NodeAffinity:           network.Settings{}.Affinity(eligibility.Domains{"default", "edge"}),
		}})
	}
	sibling := func(spread v1alpha1.Spread) func(*world, *partition) {
		return func(w *world, v *partition) {
			v.Spec.Placement = v1alpha1.PlacementRules{SpreadGroup: "db", Spread: spread}
			w.partition("sibling", "b", 1).Spec.Placement = v.Spec.Placement
		}
	}
	for name, c := range map[string]struct {
		change func(*world, *partition)
		// stays is a part of the reason, or empty if the volume moves.
		stays string
	}{
		"nothing":          {func(*world, *partition) {}, ""},
		"a node selector":  {func(_ *world, v *partition) { v.Spec.Placement.NodeSelector = "tier=fast" }, "not matching node-selector"},
		"a drive selector": {func(_ *world, v *partition) { v.Spec.Placement.DriveSelector = "tier=fast" }, "not matching drive-selector"},
		"required spread":  {sibling(v1alpha1.SpreadRequired), "spread is required"},
		"preferred spread": {sibling(v1alpha1.SpreadPreferred), "closer to its siblings"},
		"no spread":        {sibling(v1alpha1.SpreadOff), ""},
		"its pod's node":   {func(_ *world, v *partition) { v.Spec.Placement.PreferredNode = "a" }, "preferred node"},
		"a group":          {func(_ *world, v *partition) { v.Spec.Placement.TogetherGroup = "app" }, "keep-together"},
		"several users":    {func(_ *world, v *partition) { v.Spec.AccessMode = v1alpha1.ReadWriteMany }, "after a migration only two can"},
		"a domain":         {promise, "outside the requested network domains"},
		"a listed domain": {func(w *world, v *partition) {
			promise(w, v)
			w.owner("b").Spec.ReachableFrom = eligibility.Domains{"edge"}
		}, ""},
		"an evacuation":   {func(w *world, _ *partition) { w.owner("b").Spec.Evacuate = true }, "being evacuated"},
		"a cordoned node": {func(w *world, _ *partition) { find[*v1alpha1.RDMAStorageNode](w, "b").Spec.Unschedulable = true }, "cordoned"},
		"another layout":  {func(w *world, _ *partition) { find[*v1alpha1.NVMeDeviceClaim](w, "b").Spec.Layout = v1alpha1.LayoutLVM }, "another layout"},
		"another backend": {func(_ *world, v *partition) { v.Spec.TargetBackend = v1alpha1.BackendSPDK }, "backend not served"},
		"larger sectors": {func(w *world, v *partition) {
			v.Status.LogicalBlockSize, find[*v1alpha1.NVMeDevice](w, "b").Spec.LogicalBlockSize = 512, 4096
		}, "sectors are larger"},
		"a small drive":        {func(w *world, _ *partition) { find[*v1alpha1.NVMeDevice](w, "b").Spec.TotalCapacity = 32 * unit }, "too full"},
		"a silent destination": {func(w *world, _ *partition) { find[*coordinationv1.Lease](w, "distort-agent-b").Spec.RenewTime = nil }, "without heartbeat"},
		"a silent source":      {func(w *world, _ *partition) { find[*coordinationv1.Lease](w, "distort-agent-a").Spec.RenewTime = nil }, "is silent"},
		"an old plugin":        {func(w *world, _ *partition) { find[*storagev1.CSINode](w, "a").Annotations = nil }, "cannot mirror"},
		"a pod on such a node": {func(w *world, v *partition) {
			w.add(&v1alpha1.NVMeVolumeAttachment{ObjectMeta: named("x"), Spec: v1alpha1.NVMeVolumeAttachmentSpec{VolumeRef: v.GetReference(), NodeID: "old"}})
		}, "node old, which uses it"},
		"a snapshot": {func(w *world, v *partition) {
			w.add(&v1alpha1.Snapshot{ObjectMeta: named("x"), Spec: v1alpha1.SnapshotSpec{Source: v.GetReference()}})
		}, "has snapshots"},
	} {
		t.Run(name, func(t *testing.T) {
			w := &world{}
			w.node("a", 100)
			w.node("b", 100)
			w.partition("fixed", "a", 40).Spec.AccessMode = v1alpha1.ReadWriteMany
			c.change(w, w.partition("data", "a", 30))
			p := plan(t, w.cluster(t), Wish{})
			skipped := slices.ContainsFunc(p.Skipped, func(s Skipped) bool { return s.Name == "data" && strings.Contains(s.Reason, c.stays) })
			if c.stays == "" && (texts(p.Moves) != "data>B" || skipped) || c.stays != "" && (len(p.Moves) > 0 || !skipped) {
				t.Errorf("the moves are %q, and skipped are %+v", texts(p.Moves), p.Skipped)
			}
		})
	}
}

func TestReplicasStayApart(t *testing.T) {
	w := &world{}
	for _, node := range []string{"a", "b", "c"} {
		w.node(node, 100)
	}
	for _, node := range []string{"a", "b"} {
		w.partition("fixed-"+node, node, 60).Spec.AccessMode = v1alpha1.ReadWriteMany
	}
	m := w.replicated("data", 10, "a", "b")
	if p := plan(t, w.cluster(t), Wish{}); texts(p.Moves) != "data-a>C" || !strings.Contains(fmt.Sprint(p.Skipped), "another replica") {
		t.Errorf("the moves are %q, and skipped are %+v", texts(p.Moves), p.Skipped)
	}
	m.Status.Conditions = nil
	if p := plan(t, w.cluster(t), Wish{}); len(p.Moves) > 0 || !strings.Contains(fmt.Sprint(p.Skipped), "not all replicas") {
		t.Errorf("of a degraded volume, the moves are %q, and skipped are %+v", texts(p.Moves), p.Skipped)
	}
}

func TestPoolsAreEvenedOutAmongHealthyPools(t *testing.T) {
	w := &world{}
	for _, node := range []string{"a", "b", "c"} {
		w.node(node, 1000)
	}
	w.pool("a", "1", 200)
	w.pool("b", "2", 2000).Degraded = true
	w.pool("c", "3", 1000)
	for _, name := range []string{"w", "x", "y", "z"} {
		w.zvol(name, "a", 200)
	}
	p := plan(t, w.cluster(t), Wish{})
	if texts(p.Moves) != "w>3 x>3" {
		t.Fatalf("the moves are %q", texts(p.Moves))
	}
	w.carryOut(p.Moves)
	again := plan(t, w.cluster(t), Wish{})
	for i, s := range again.Stores {
		if s.Before != p.Stores[i].After || len(again.Moves) > 0 {
			t.Errorf("%s was to be %d%% full, and is %d%% with the moves %q", s.Place, p.Stores[i].After, s.Before, texts(again.Moves))
		}
	}
}

func TestAWishNarrowsThePlan(t *testing.T) {
	w := &world{}
	for _, node := range []string{"a", "b", "c"} {
		w.node(node, 100)
	}
	for _, name := range []string{"x", "y", "z"} {
		w.partition(name, "a", 20)
	}
	c := w.cluster(t)
	for wish, want := range map[Wish]string{{}: "x>B y>C", {To: "C"}: "x>C", {From: "b"}: "", {Threshold: 60}: ""} {
		if got := texts(plan(t, c, wish).Moves); got != want {
			t.Errorf("%+v: the moves are %q, want %q", wish, got, want)
		}
	}
	for wish, want := range map[Wish]string{{}: "--threshold 0: must be", {Threshold: 5, To: "d"}: `--to "d": must be`, {Threshold: 5, From: "d"}: `--from "d": must be`} {
		if _, err := c.Plan(t.Context(), wish); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: got %v, want %q", wish, err, want)
		}
	}
}

func TestASecondPlanIsEmpty(t *testing.T) {
	moves := 0
	for seed := range uint64(30) {
		random, w := rand.New(rand.NewPCG(seed, 0)), &world{}
		nodes := []string{"a", "b", "c", "d", "e"}
		for _, node := range nodes {
			w.node(node, 300+random.Int64N(600))
		}
		for i := range 14 {
			at := random.IntN(3)
			if name, units := fmt.Sprint("v", i), 1+random.Int64N(30); i%3 == 0 {
				w.replicated(name, units, nodes[at], nodes[at+1])
			} else {
				w.partition(name, nodes[at], units).Spec.Placement.SpreadGroup = fmt.Sprint(random.IntN(5))
			}
		}
		first := plan(t, w.cluster(t), Wish{Threshold: 2})
		w.carryOut(first.Moves)
		moves += len(first.Moves)
		if second := plan(t, w.cluster(t), Wish{Threshold: 2}); len(second.Moves) > 0 {
			t.Errorf("seed %d: %q is followed by %q", seed, texts(first.Moves), texts(second.Moves))
		}
	}
	if moves < 30 {
		t.Errorf("all plans together have only %d moves", moves)
	}
}
