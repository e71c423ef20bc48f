package walk

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// backup returns the objects as a backup tool creates them again. The API server drops their status.
func (o objects) backup() (saved []client.Object) {
	for _, each := range o.all() {
		if each.GetDeletionTimestamp() == nil {
			each = each.DeepCopyObject().(client.Object)
			each.SetUID("")
			each.SetResourceVersion("")
			each.SetManagedFields(nil)
			saved = append(saved, each)
		}
	}
	return saved
}

// restoreObjects mostly takes a recent backup, since an old one has none of today's volumes.
func (w *walk) restoreObjects() {
	age := w.random.IntN(min(len(w.backups), pick(w.random, []int{3, 6, 12, len(w.backups)})))
	if age <= 1 && w.number%2 == 1 { // the other half keeps the backups from just before and after the last step
		w.replaceObjects(w.outdatedBackup())
		return
	}
	w.t.Logf("  %d later backups are ignored", age)
	w.replaceObjects(w.backups[len(w.backups)-1-age])
}

// outdatedBackup takes a backup, after which a snapshot of the volume expires and the volume is expanded.
// Chance seldom leaves a volume with the same replicas for that long.
func (w *walk) outdatedBackup() []client.Object {
	w.t.Log("  the backup is from before an expansion")
	kept := len(w.snapshots)
	if backend.Of(w.object()).Snapshots {
		w.snapshot()
	}
	backup := w.settle().backup()
	if len(w.snapshots) > kept {
		w.deleteSnapshot(w.snapshots[kept])
	}
	w.expand()
	return backup
}

// replaceObjects loses all volumes' and snapshots' objects, and then does what docs/operations/disaster-recovery.md says.
func (w *walk) replaceObjects(backup []client.Object) {
	node := w.current().Node
	w.stop(w.current())
	before := w.settle()
	for _, o := range before.all() {
		w.must(client.IgnoreNotFound(w.Client().Delete(w.t.Context(), o)))
		w.patch(o, `{"metadata":{"finalizers":null}}`)
	}
	for _, i := range w.random.Perm(len(backup)) {
		w.must(client.IgnoreAlreadyExists(w.Client().Create(w.t.Context(), backup[i].DeepCopyObject().(client.Object))))
	}
	w.recoverOrphans(before)
	for _, v := range w.volumes {
		current := model.Of(before.volume(v)).Current()
		slices.SortFunc(current, func(a, b v1alpha1.Replica) int { return cmp.Compare(a.Node, b.Node) })
		w.useReplica(v, pick(w.random, current).Name)
	}
	w.until("the volumes heal", func() string { return w.unhealthy(w.read()) })
	for _, v := range w.volumes {
		v.limits = v1alpha1.IOLimitsOf(w.read().volume(v)) // A backup has the limits of its time.
	}
	for _, o := range w.read().all() {
		if !w.knows(o) { // it was deleted after the backup
			w.patch(o, fmt.Sprintf(`{"metadata":{"annotations":{%q:%q}}}`, v1alpha1.ConfirmDeleteAnnotation, o.GetUID()))
			w.must(client.IgnoreNotFound(w.Client().Delete(w.t.Context(), o)))
		}
	}
	w.start(node)
}

func (w *walk) patch(o client.Object, text string) {
	w.must(client.IgnoreNotFound(w.Client().Patch(w.t.Context(), o.DeepCopyObject().(client.Object), client.RawPatch(types.MergePatchType, []byte(text)))))
}

// recoverOrphans runs recover until all replicas and snapshots have objects that have found their data.
func (w *walk) recoverOrphans(before objects) {
	w.until("all data has objects again", func() string {
		now := w.read().all()
		for _, old := range before.all() {
			h := v1alpha1.HandleOf(old)
			switch i := slices.IndexFunc(now, func(o client.Object) bool { return v1alpha1.HandleOf(o) == h }); {
			case h.Kind == handle.VolumeMirror:
			case i < 0 && !w.anyOrphan():
				return "no agent reports " + h.Name
			case i < 0:
				// It fails while it knows a snapshot and not its volume.
				out, err := w.Plugin("recover", "--apply")
				return fmt.Sprintf("%s has none; recover says: %s %v", h.Name, out, err)
			case v1alpha1.Deleting(old) && meta.IsStatusConditionTrue(conditionsOf(now[i]), v1alpha1.ConditionExported):
				w.t.Fatalf("a replica that had left its volume is served again: %s", describe(now[i]))
			case !v1alpha1.Deleting(old) && !slices.ContainsFunc(conditionsOf(now[i]), found):
				return describe(now[i])
			}
		}
		return ""
	})
}

func found(c metav1.Condition) bool {
	return c.Status == metav1.ConditionTrue && (c.Type == v1alpha1.ConditionExported || c.Type == v1alpha1.ConditionReadyToUse)
}

func (w *walk) anyOrphan() bool {
	var drives v1alpha1.NVMeDeviceList
	var owners v1alpha1.StorageNodeList
	w.must(errors.Join(w.Client().List(w.t.Context(), &drives), w.Client().List(w.t.Context(), &owners)))
	return slices.ContainsFunc(drives.Items, func(d v1alpha1.NVMeDevice) bool { return len(d.Status.Orphans) > 0 }) ||
		slices.ContainsFunc(owners.Items, func(n v1alpha1.StorageNode) bool { return len(n.Status.Orphans) > 0 })
}

// useReplica repeats the command, which holds only for the state that it has read.
func (w *walk) useReplica(v *Volume, replica string) {
	w.until("a replica of "+v.Name+" is chosen", func() string {
		switch o := w.read().volume(v); {
		case o == nil:
			return "it has no object"
		case model.Of(o).Mirror == nil:
			return ""
		}
		if out, err := w.Plugin("use-replica", v.Handle.Name, "--apply", replica); err != nil {
			return out + err.Error()
		}
		return ""
	})
}
