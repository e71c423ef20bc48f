package failover

import (
	"context"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/nodes"
)

// volume returns the object that a handle stands for now, or nil.
func (v *visit) volume(ctx context.Context, h handle.Handle) v1alpha1.Slice {
	if m := (&v1alpha1.VolumeMirror{}); v.Client.Get(ctx, client.ObjectKey{Name: h.Name}, m) == nil && !m.AwaitsOrigin() {
		return m
	}
	if s := v1alpha1.NewSlice(v1alpha1.VolumeKind(h.Kind)); s != nil && v.Client.Get(ctx, client.ObjectKey{Namespace: h.Namespace, Name: h.Name}, s) == nil {
		return s
	}
	return nil
}

// unserved says why no new pod could use a volume, or is empty. A replica that its holder can rebuild counts towards the minimum.
func (v *visit) unserved(ctx context.Context, h handle.Handle) string {
	s := v.volume(ctx, h)
	if s == nil || !meta.IsStatusConditionTrue(s.GetConditions(), v1alpha1.ConditionExported) {
		return "volume " + h.Name + " is not exported"
	}
	volume := model.Of(s)
	volume.Replicas = slices.DeleteFunc(volume.Replicas, func(r v1alpha1.Replica) bool {
		return r.State == v1alpha1.ReplicaRemoving || r.AwaySince != nil || !v.alive(ctx, r.Node)
	})
	switch {
	case len(volume.Current()) == 0:
		return "volume " + h.Name + " has no current replica on a node that is alive"
	case len(volume.Replicas) < int(volume.MinCurrent):
		return fmt.Sprintf("volume %s needs %d replicas for writing, and has fewer until one returns or is replaced", h.Name, volume.MinCurrent)
	}
	return ""
}

// alive reports whether the kubelet and the agent of a storage node are.
func (v *visit) alive(ctx context.Context, name string) bool {
	node, storage := &corev1.Node{}, &v1alpha1.RDMAStorageNode{}
	if errors.Join(v.Client.Get(ctx, client.ObjectKey{Name: name}, node), v.Client.Get(ctx, client.ObjectKey{Name: name}, storage)) != nil {
		return false
	}
	ready := meta.FindStatusCondition(storage.Status.Conditions, v1alpha1.ConditionReady)
	return !nodes.Unreachable(node) && (ready == nil || ready.Reason != v1alpha1.ReasonHeartbeatExpired)
}
