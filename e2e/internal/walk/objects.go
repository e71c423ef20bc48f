package walk

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// objects are DISTORT's volumes and snapshots. The mirrors come first.
type objects struct {
	volumes   []v1alpha1.Slice
	snapshots []v1alpha1.Snapshot
}

func (w *walk) read() (o objects) {
	for _, list := range []client.ObjectList{&v1alpha1.VolumeMirrorList{}, &v1alpha1.NVMePartitionList{}, &v1alpha1.VolumeList{}} {
		w.must(w.Client().List(w.t.Context(), list))
		w.must(meta.EachListItem(list, func(item runtime.Object) error {
			o.volumes = append(o.volumes, item.(v1alpha1.Slice))
			return nil
		}))
	}
	var snapshots v1alpha1.SnapshotList
	w.must(w.Client().List(w.t.Context(), &snapshots))
	o.snapshots = snapshots.Items
	return o
}

// volume is the object that stands for a volume, or nil.
func (o objects) volume(v *Volume) v1alpha1.Slice {
	if i := slices.IndexFunc(o.volumes, func(s v1alpha1.Slice) bool { return s.GetName() == v.Handle.Name }); i >= 0 {
		return o.volumes[i]
	}
	return nil
}

func (o objects) all() (all []client.Object) {
	for _, v := range o.volumes {
		all = append(all, v)
	}
	for i := range o.snapshots {
		all = append(all, &o.snapshots[i])
	}
	return all
}

func (o objects) String() string {
	var lines []string
	for _, each := range o.all() {
		lines = append(lines, describe(each))
	}
	return strings.Join(lines, "\n")
}

func conditionsOf(o client.Object) []metav1.Condition {
	if s, ok := o.(*v1alpha1.Snapshot); ok {
		return s.Status.Conditions
	}
	return o.(v1alpha1.Slice).GetConditions()
}

func describe(o client.Object) string {
	text := fmt.Sprintf("%s %s", v1alpha1.HandleOf(o).Kind, o.GetName())
	if v, ok := o.(v1alpha1.Slice); ok {
		text += fmt.Sprintf(", %d MiB on %s", v.GetActualSize()>>20, backend.Of(v).Name)
		for _, r := range model.Of(v).Replicas {
			text += fmt.Sprintf(", %s=%s", r.Node, r.State)
		}
	}
	if v1alpha1.Deleting(o) {
		text += ", being deleted"
	}
	for _, c := range conditionsOf(o) {
		if (c.Status == metav1.ConditionTrue) == (c.Type == v1alpha1.ConditionMigrating) {
			text += fmt.Sprintf("; %s %s: %s", c.Type, c.Reason, c.Message)
		}
	}
	return text
}

func reasonOf(all []metav1.Condition, kind string) string {
	return ptr.Deref(meta.FindStatusCondition(all, kind), metav1.Condition{}).Reason
}

// nodesOf are those of the replicas that are placed, sorted.
func nodesOf(o v1alpha1.Slice) (nodes []string) {
	for _, r := range model.Of(o).Replicas {
		nodes = append(nodes, r.Node)
	}
	return slices.Sorted(slices.Values(without(nodes, "")))
}

func currentReplicas(o v1alpha1.Slice) (names []string) {
	for _, r := range model.Of(o).Current() {
		names = append(names, r.Name)
	}
	return names
}

func snapshotName(o *v1alpha1.Snapshot) string {
	parent, _ := v1alpha1.ReplicaOf(o)
	return cmp.Or(parent.Name, o.Name)
}

// settle waits until all volumes are whole, and no other object is left.
func (w *walk) settle() (now objects) {
	w.t.Helper()
	w.until("the objects settle", func() string {
		now = w.read()
		for _, o := range now.all() {
			if !now.staysForSnapshots(o) && (v1alpha1.Deleting(o) || !w.knows(o) || !v1alpha1.HasHandle(o)) {
				return describe(o)
			}
		}
		return cmp.Or(w.unhealthy(now), w.unreadyNode())
	})
	return now
}

// knows reports whether the object belongs to a volume or snapshot of the reference model.
func (w *walk) knows(o client.Object) bool {
	if s, ok := o.(*v1alpha1.Snapshot); ok {
		return slices.ContainsFunc(w.snapshots, func(known *Snapshot) bool { return known.Object == snapshotName(s) })
	}
	return slices.ContainsFunc(w.volumes, func(known *Volume) bool { return known.Handle == model.HandleOf(o.(v1alpha1.Slice)) })
}

func (o objects) staysForSnapshots(v client.Object) bool {
	return v1alpha1.Deleting(v) && slices.ContainsFunc(o.snapshots, func(s v1alpha1.Snapshot) bool {
		return !v1alpha1.Deleting(&s) && strings.Contains(describe(v), s.Name)
	})
}

// unhealthy describes a volume that lacks a replica, has one too many, or is still worked on.
func (w *walk) unhealthy(now objects) string {
	for _, known := range w.volumes {
		o := now.volume(known)
		if o == nil {
			return known.Name + " has no object"
		}
		v, exported := model.Of(o), meta.FindStatusCondition(o.GetConditions(), v1alpha1.ConditionExported)
		switch m := v.Mirror; {
		case exported == nil, exported.Status != metav1.ConditionTrue:
		case m == nil:
			continue
		case exported.ObservedGeneration != m.Generation, len(v.Replicas) != int(v.Wanted), m.Status.Holder != v.Holder:
		case meta.IsStatusConditionTrue(m.Status.Conditions, v1alpha1.ConditionReplicated) && !meta.IsStatusConditionTrue(m.Status.Conditions, v1alpha1.ConditionMigrating):
			continue
		}
		return describe(o)
	}
	return ""
}

func (w *walk) unreadyNode() string {
	var targets v1alpha1.RDMAStorageNodeList
	var owners v1alpha1.StorageNodeList
	w.must(errors.Join(w.Client().List(w.t.Context(), &targets), w.Client().List(w.t.Context(), &owners)))
	for _, n := range targets.Items {
		refusal := eligibility.Node(&n, nil)
		for _, owner := range owners.Items {
			if owner.Name == n.Name {
				refusal = cmp.Or(refusal, eligibility.PoolNode(&n, &owner))
			}
		}
		if refusal != "" {
			return n.Name + ": " + string(refusal)
		}
	}
	return ""
}
