package volume

import (
	"context"
	"errors"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// ZFS and SPDK keep a deleted replica as long as it has snapshots. Its label then says that it is retired, so that
// an object from an older backup does not serve it as the volume.

var errRetired = storage.Mark(storage.ErrLost, errors.New("it has moved to another drive or pool, or was deleted, and only its snapshots are kept here; see kubectl distort recover"))

// mayOutliveDeletion reports whether the volume's snapshots can keep its device.
func mayOutliveDeletion(v v1alpha1.Slice) bool {
	b := backend.Of(v)
	return b.Snapshots && !b.SnapshotsOutliveDevice && !v.IsImported()
}

// relabel returns the volume's label. It writes the binding first, unless that is empty.
func (r *Reconciler) relabel(ctx context.Context, v v1alpha1.Slice, binding string) (medium.Label, error) {
	driver, err := r.Drivers.For(v)
	labeler, ok := driver.(storage.Labeler)
	if !ok {
		return medium.Label{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, driverTimeout)
	defer cancel()
	v = v.DeepCopyObject().(v1alpha1.Slice)
	v.SetAnnotations(labels.Merge(v.GetAnnotations(), labels.Set{v1alpha1.BindingAnnotation: binding}))
	text, err := labeler.Relabel(ctx, v)
	label, _ := medium.ParseLabel(text, medium.Name(v))
	return label, err
}

// retire marks a replica whose deletion has to wait.
func (r *Reconciler) retire(ctx context.Context, v v1alpha1.Slice) error {
	if _, replica := v1alpha1.ReplicaOf(v); !replica || !v.IsCarved() || !mayOutliveDeletion(v) {
		return nil
	}
	_, err := r.relabel(ctx, v, medium.Binding{Retired: true}.String())
	return err
}

// checkNotRetired reads the label when a restored object finds its device for the first time.
func (r *Reconciler) checkNotRetired(ctx context.Context, v v1alpha1.Slice) error {
	if v.IsCarved() || !mayOutliveDeletion(v) {
		return nil
	}
	label, err := r.relabel(ctx, v, "")
	if label.Retired() {
		return errRetired
	}
	return err
}
