package world

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// OpenForReplicas is Open with all storage nodes in use. It ends the test if the lab has too few.
func OpenForReplicas(t *testing.T, namespace string) *World {
	w := Open(t, namespace)
	if nodes := w.UseAllStorageNodes(); len(nodes) < suite.ReplicaNodes {
		t.Fatalf("the lab has the storage nodes %v, and needs %d", nodes, suite.ReplicaNodes)
	}
	return w
}

// UseAllStorageNodes makes Provide give each storage node of the lab a drive or a pool, and returns their names.
func (w *World) UseAllStorageNodes() (names []string) {
	w.stores = nil
	for _, node := range w.Lab.Nodes() {
		if node.Role == layout.Storage {
			w.stores, names = append(w.stores, node), append(names, node.Name)
		}
	}
	return names
}

// Await waits for a state of a replicated volume, and leaves it in v.Mirror.
func (w *World) Await(v *Volume, what string, done func(*v1alpha1.VolumeMirror) bool) {
	w.T.Helper()
	m, err := w.WaitMirror(w.T.Context(), v.Volume, "of "+v.Claim+" "+what, done)
	w.Must(err)
	v.Mirror = m
}

// Compare returns in how many bytes the replicas of a volume differ, as kubectl distort verify says. A lost write
// may look like a discard, so those count too.
func (w *World) Compare(v *Volume) int64 {
	w.T.Helper()
	different, err := w.compare(w.T.Context(), v)
	w.Must(err)
	return different
}

func (w *World) compare(ctx context.Context, v *Volume) (int64, error) {
	var out strings.Builder
	var result v1alpha1.Verification
	err := w.Lab.Plugin(ctx, &out, "verify", "-n", w.Namespace, v.Claim, "-o", "json")
	if err != nil || json.Unmarshal([]byte(out.String()), &result) != nil || len(result.Replicas) != int(v.Mirror.Spec.Replicas) {
		return 0, errors.Join(fmt.Errorf("verify %s: %s", v.Claim, out.String()), err)
	}
	return result.DifferentBytes + result.DiscardedBytes, nil
}

// MustHeal waits until all replicas of the volumes are current, and checks that they are equal.
func (w *World) MustHeal(volumes ...*Volume) {
	w.T.Helper()
	for _, v := range volumes {
		w.Await(v, "has all its replicas", flow.Replicated)
	}
	w.together(volumes, func(ctx context.Context, v *Volume) error {
		different, err := w.compare(ctx, v)
		if different != 0 {
			w.T.Errorf("the replicas of %s differ in %d bytes", v.Claim, different)
		}
		return err
	})
}

// Transferred counts the bytes that a node has read from and written to a replica under its present attachment.
func (w *World) Transferred(node string, r v1alpha1.Replica) (read, written int64) {
	w.T.Helper()
	const sector = 512
	script := fmt.Sprintf(`name=$(grep -ls %s-%s- /sys/block/dm-*/dm/name | grep .); awk '{print $3, $7}' ${name%%/dm/name}/slaves/*/stat`, r.UID, r.AttachmentID)
	_, err := fmt.Sscan(w.On(node, script), &read, &written)
	w.Must(err)
	return read * sector, written * sector
}

// DeleteReplica deletes one with its data, as an administrator can.
func (w *World) DeleteReplica(v *Volume, r v1alpha1.Replica) {
	w.T.Helper()
	o := v1alpha1.NewSlice(v.Mirror.Template().GetReference().Kind)
	if o.SetName(r.Name); v.Mirror.Spec.Partition != nil {
		o.SetNamespace(v1alpha1.DefaultNamespace)
	}
	confirm := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%q}}}`, v1alpha1.ConfirmDeleteAnnotation, r.UID)
	w.Must(w.Client().Patch(w.T.Context(), o, client.RawPatch(client.Merge.Type(), confirm)))
	w.Must(w.Client().Delete(w.T.Context(), o))
}

// ReplaceReplica deletes a replica, and returns the new one when that is current.
func (w *World) ReplaceReplica(v *Volume, old v1alpha1.Replica) v1alpha1.Replica {
	w.T.Helper()
	w.DeleteReplica(v, old)
	w.Await(v, "has a new replica", func(m *v1alpha1.VolumeMirror) bool { return flow.Replicated(m) && m.Status.Replica(old.Name) == nil })
	return v.Mirror.Status.Replicas[len(v.Mirror.Status.Replicas)-1]
}

// SetReplicas gives the claim a VolumeAttributesClass, and waits for the replicas.
func (w *World) SetReplicas(v *Volume, count int) {
	w.T.Helper()
	ctx := w.T.Context()
	attributes := &storagev1.VolumeAttributesClass{
		ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprint("replicas-", count)}, DriverName: v1alpha1.DriverName, Parameters: map[string]string{"replicas": strconv.Itoa(count)},
	}
	w.Must(client.IgnoreAlreadyExists(w.Client().Create(ctx, attributes)))
	claim := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: w.Namespace, Name: v.Claim}}
	w.Must(w.Client().Patch(ctx, claim, client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"spec":{"volumeAttributesClassName":%q}}`, attributes.Name))))
	w.Await(v, "has "+attributes.Name, func(m *v1alpha1.VolumeMirror) bool {
		return flow.Replicated(m) && len(m.Status.Replicas) == count && int(m.Spec.Replicas) == count
	})
}
