package kubectl_test

import (
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/binding"
	"github.com/distort-io/distort/modules/manager/internal/plugin/admin/prune"
)

func TestPruneDeletesOnlyWhatIsNamedAndUnused(t *testing.T) {
	ns := namespaceOf(t)
	bound, lost, other := newVolume(t, ns, "bound"), newVolume(t, ns, "lost"), newVolume(t, ns, "other")
	name, term := lost.partition.Name, open(t, server.admin)
	for _, o := range []client.Object{lost.pv, other.pv, other.claim, other.attachment} {
		drop(t, o)
	}
	term.run(t, "prune").ended(t, 0, "No volume lacks")
	term.run(t, "prune", "--apply", other.partition.Name).ended(t, 2, "older than 15m")

	term.ahead = binding.Grace
	term.run(t, "prune").ended(t, 1, name, other.partition.Name, "1Gi", "it is attached to node "+consumer)
	term.run(t, "prune", "--apply", name).ended(t, 2, "attached")
	drop(t, lost.attachment)
	term.run(t, "prune", "--apply", name).ended(t, 2, "PersistentVolumeClaim "+ns+"/lost waits for it")
	drop(t, lost.claim)
	term.run(t, "prune", "--apply", name, bound.partition.Name).ended(t, 2, bound.partition.Name, "nothing was deleted")
	term.run(t, "prune", "--apply").ended(t, 2, "go together")
	term.run(t, "prune", name).ended(t, 2, "go together")
	open(t, server.clerk).run(t, "prune").ended(t, 2, "forbidden")
	term.checkOnlyReads(t)

	held := client.MergeFrom(lost.partition.DeepCopy())
	lost.partition.Finalizers = []string{v1alpha1.SliceFinalizer}
	lost.partition.Annotations = map[string]string{v1alpha1.DeletionProtectionAnnotation: "true"}
	if err := server.client.Patch(t.Context(), lost.partition, held); err != nil {
		t.Fatal(err)
	}
	term.run(t, "prune", "--apply", name).ended(t, 0, name+" is being deleted")
	term.requests = nil // it has written
	if err := server.client.Get(t.Context(), client.ObjectKeyFromObject(lost.partition), lost.partition); err != nil || !v1alpha1.Deleting(lost.partition) {
		t.Errorf("its deletion is not confirmed: %v, %+v", err, lost.partition.ObjectMeta)
	}
	var left []prune.Volume
	if term.run(t, "prune", "-o", "json").decode(t, &left); len(left) != 1 || left[0].Name != other.partition.Name || left[0].Bytes != gib {
		t.Errorf("left are %+v", left)
	}
}
