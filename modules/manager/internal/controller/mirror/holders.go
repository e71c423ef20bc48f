package mirror

import (
	"cmp"
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/api/nodekey"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/nodes"
)

// holderNodes reads whether the nodes of holders are alive, and where they are.
type holderNodes struct {
	cache client.Reader
	// watchNodes is Reconciler.WatchNodes.
	watchNodes bool
}

func (r *Reconciler) holderNodes() holderNodes {
	return holderNodes{cache: r.Client, watchNodes: r.WatchNodes}
}

// lost reports whether the mirror's holder is a node that is unreachable or was deleted.
func (h holderNodes) lost(ctx context.Context, m *v1alpha1.VolumeMirror) bool {
	if m.Status.Holder == nil || !h.watchNodes {
		return false
	}
	node := &corev1.Node{}
	err := h.cache.Get(ctx, client.ObjectKey{Name: m.Status.Holder.NodeID}, node, client.UnsafeDisableDeepCopy)
	return apierrors.IsNotFound(err) || nodes.Unreachable(node)
}

// sharesZone reports whether a node is in the zone of the holder, if that has the volume for its pods.
func (h holderNodes) sharesZone(ctx context.Context, m *v1alpha1.VolumeMirror, node string) bool {
	holder := m.Status.Holder
	if holder == nil || !holder.Published || !h.watchNodes {
		return false
	}
	zone := h.zoneOf(ctx, holder.NodeID)
	return zone != "" && zone == h.zoneOf(ctx, node)
}

// zoneOf is empty for a node that has no zone, or cannot be read.
func (h holderNodes) zoneOf(ctx context.Context, name string) string {
	node := &corev1.Node{}
	if err := h.cache.Get(ctx, client.ObjectKey{Name: name}, node, client.UnsafeDisableDeepCopy); err != nil {
		return ""
	}
	return node.Labels[corev1.LabelTopologyZone]
}

// readRebuilder returns the holder that a node would be for a rebuild, according to what the node's plugin has
// announced. It reports false if the node cannot be the holder, and also if the announcement cannot be read.
func readRebuilder(ctx context.Context, live client.Reader, m *v1alpha1.VolumeMirror, node string) (*v1alpha1.MirrorHolder, bool) {
	plugin := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "storage.k8s.io/v1", Kind: "CSINode"}}
	if err := live.Get(ctx, client.ObjectKey{Name: node}, plugin); client.IgnoreNotFound(err) != nil {
		log.FromContext(ctx).Error(err, "a node is not considered for a rebuild", "node", node)
	}
	holder := &v1alpha1.MirrorHolder{
		NodeID:         node,
		ID:             newID(),
		Authentication: cmp.Or(v1alpha1.SecurityOf(m).Authentication, m.Spec.Authentication, v1alpha1.AuthenticationPreferred),
	}
	key := plugin.Annotations[v1alpha1.PublicKeyAnnotation]
	if holder.Authentication != v1alpha1.AuthenticationOff && nodekey.CheckPublic(key) == nil {
		holder.HostPublicKey = v1alpha1.PublicKey(key)
	}
	features := strings.Split(plugin.Annotations[v1alpha1.NodeFeaturesAnnotation], ",")
	switch {
	case !slices.Contains(features, v1alpha1.FeatureMirror):
		return nil, false
	case m.Spec.Origin != "" && !slices.Contains(features, v1alpha1.FeatureMigration):
		return nil, false
	case m.GetAccessMode() == v1alpha1.ReadWriteMany && !slices.Contains(features, v1alpha1.FeatureRelay):
		return nil, false
	case holder.Authentication == v1alpha1.AuthenticationRequired && holder.HostPublicKey == "":
		return nil, false
	}
	return holder, true
}
