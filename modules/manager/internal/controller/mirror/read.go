package mirror

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/uuid"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/nodekey"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/gather"
)

// read returns the plan of a mirror, or nil if there is none. Mirror, replicas and attachments come from the reader.
func (r *Reconciler) read(ctx context.Context, reader client.Reader, name string) (*plan, error) {
	m := &v1alpha1.VolumeMirror{}
	if err := reader.Get(ctx, client.ObjectKey{Name: name}, m); err != nil {
		return nil, client.IgnoreNotFound(err)
	}
	names, err := r.replicasOf(ctx, m)
	if err != nil {
		return nil, err
	}
	p := &plan{
		VolumeMirror: m, facts: map[string]facts{}, now: r.Clock(), newID: func() string { return string(uuid.NewUUID()) },
		rebuilder: func(node string) *v1alpha1.MirrorHolder { return r.rebuilder(ctx, m, node) },
		hasSlot:   func(q slotRequest) bool { return r.hasSlot(ctx, name, q) },
	}
	if r.holderLost(ctx, m) {
		p.lostHolder = m.Status.Holder.NodeID
	}
	if p.promised, err = r.Bindings.Domains(ctx, m); err != nil {
		return nil, err
	}
	for _, replica := range names {
		if p.facts[replica], err = r.readReplica(ctx, reader, m, replica); err != nil {
			return nil, fmt.Errorf("read replica %s of VolumeMirror %s: %w", replica, name, err)
		}
	}
	if h, awaited := awaitedMirror(m); awaited {
		p.source, err = r.readSource(ctx, reader, h)
	} else {
		err = r.readGuests(ctx, reader, p)
	}
	if err != nil {
		return nil, fmt.Errorf("read the source or the clones of VolumeMirror %s: %w", name, err)
	}
	return p, nil
}

// readSource returns the plan of the mirror with this handle, or nil.
func (r *Reconciler) readSource(ctx context.Context, reader client.Reader, h handle.Handle) (*plan, error) {
	m := &v1alpha1.VolumeMirror{}
	if err := reader.Get(ctx, client.ObjectKey{Name: h.Name}, m); err != nil || m.VolumeHandle() != h || !v1alpha1.MayHoldData(m) {
		return nil, client.IgnoreNotFound(err)
	}
	return r.read(ctx, reader, h.Name)
}

// readGuests adds the facts of the first replica of each clone that waits for the mirror.
func (r *Reconciler) readGuests(ctx context.Context, reader client.Reader, p *plan) error {
	for _, request := range r.related(ctx, p.VolumeHandle().String()) {
		clone := &v1alpha1.VolumeMirror{}
		if err := reader.Get(ctx, request.NamespacedName, clone); client.IgnoreNotFound(err) != nil {
			return err
		}
		if h, _ := awaitedMirror(clone); h == p.VolumeHandle() && clone.Status.Replica(guestName(clone)) != nil {
			f, err := r.readReplica(ctx, reader, clone, guestName(clone))
			if err != nil {
				return err
			}
			f.clone = clone
			p.facts[guestName(clone)] = f
		}
	}
	return nil
}

// replicasOf lists those of the status, and the objects that name the mirror.
func (r *Reconciler) replicasOf(ctx context.Context, m *v1alpha1.VolumeMirror) (names []string, err error) {
	for _, replica := range m.Status.Replicas {
		names = append(names, replica.Name)
	}
	if m.Spec.Origin != "" {
		names = append(names, m.Name)
	}
	all, err := gather.Replicas(ctx, r.Client, client.MatchingFields{byMirror: m.VolumeHandle().String()})
	for _, v := range all {
		names = append(names, v.GetName())
	}
	return slices.Compact(slices.Sorted(slices.Values(names))), err
}

// stored returns the NVMePartition or Volume of this name that is wanted, or nil.
func (r *Reconciler) stored(ctx context.Context, reader client.Reader, name string, wanted func(v1alpha1.Slice) bool) (v1alpha1.Slice, error) {
	for _, v := range []v1alpha1.Slice{&v1alpha1.NVMePartition{ObjectMeta: metav1.ObjectMeta{Namespace: r.Namespace}}, &v1alpha1.Volume{}} {
		if err := reader.Get(ctx, client.ObjectKey{Namespace: v.GetNamespace(), Name: name}, v); client.IgnoreNotFound(err) != nil {
			return nil, err
		} else if err == nil && wanted(v) {
			return v, nil
		}
	}
	return nil, nil
}

func (r *Reconciler) readReplica(ctx context.Context, reader client.Reader, m *v1alpha1.VolumeMirror, name string) (f facts, err error) {
	uid := cmp.Or(m.Status.Replica(name), &v1alpha1.Replica{}).UID
	v, err := r.stored(ctx, reader, name, func(v v1alpha1.Slice) bool {
		return model.HandleOf(v) == m.VolumeHandle() && (uid == "" || uid == v1alpha1.OriginalUID(v))
	})
	if err != nil {
		return f, err
	} else if v != nil {
		f.volume, uid = v, v1alpha1.OriginalUID(v)
	}
	if uid == "" {
		return f, nil
	}
	a := &v1alpha1.NVMeVolumeAttachment{}
	if err := reader.Get(ctx, client.ObjectKey{Namespace: r.Namespace, Name: identity.AttachmentName(string(uid))}, a); err == nil {
		f.attachment = a
	} else if !apierrors.IsNotFound(err) {
		return f, err
	}
	if f.beingCopied, err = r.beingCopied(ctx, string(uid)); err != nil || f.volume == nil || v.GetTargetNode() == "" {
		return f, err
	}
	node, owner := &v1alpha1.RDMAStorageNode{}, &v1alpha1.StorageNode{}
	for _, o := range []client.Object{node, owner} {
		if err := r.Client.Get(ctx, client.ObjectKey{Name: v.GetTargetNode()}, o, client.UnsafeDisableDeepCopy); client.IgnoreNotFound(err) != nil {
			return f, err
		}
	}
	if owner.Name == "" {
		owner = nil
	}
	f.silent, f.domains = node.Name == "" || silent(node), eligibility.DomainsOf(owner, r.DefaultDomain)
	f.evacuated, err = r.evacuated(ctx, v)
	return f, err
}

func silent(node *v1alpha1.RDMAStorageNode) bool {
	c := meta.FindStatusCondition(node.Status.Conditions, v1alpha1.ConditionReady)
	return c != nil && c.Reason == v1alpha1.ReasonHeartbeatExpired
}

func (r *Reconciler) beingCopied(ctx context.Context, uid string) (bool, error) {
	for _, list := range []client.ObjectList{&v1alpha1.SnapshotList{}, &v1alpha1.NVMePartitionList{}, &v1alpha1.VolumeList{}, &v1alpha1.VolumeMirrorList{}} {
		if err := r.Client.List(ctx, list, client.MatchingFields{byAwaitedSource: uid}, client.UnsafeDisableDeepCopy); err != nil || meta.LenList(list) > 0 {
			return true, err
		}
	}
	return false, nil
}

// rebuilder reads what the node's plugin has announced. It returns nil if that cannot be read, too.
func (r *Reconciler) rebuilder(ctx context.Context, m *v1alpha1.VolumeMirror, node string) *v1alpha1.MirrorHolder {
	plugin := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "storage.k8s.io/v1", Kind: "CSINode"}}
	if err := r.Live.Get(ctx, client.ObjectKey{Name: node}, plugin); client.IgnoreNotFound(err) != nil {
		log.FromContext(ctx).Error(err, "a node is not considered for a rebuild", "node", node)
	}
	h := &v1alpha1.MirrorHolder{
		NodeID: node, ID: string(uuid.NewUUID()),
		Authentication: cmp.Or(v1alpha1.SecurityOf(m).Authentication, m.Spec.Authentication, v1alpha1.AuthenticationPreferred),
	}
	if key := plugin.Annotations[v1alpha1.PublicKeyAnnotation]; h.Authentication != v1alpha1.AuthenticationOff && nodekey.CheckPublic(key) == nil {
		h.HostPublicKey = v1alpha1.PublicKey(key)
	}
	features := strings.Split(plugin.Annotations[v1alpha1.NodeFeaturesAnnotation], ",")
	if !slices.Contains(features, v1alpha1.FeatureMirror) || m.Spec.Origin != "" && !slices.Contains(features, v1alpha1.FeatureMigration) ||
		h.Authentication == v1alpha1.AuthenticationRequired && h.HostPublicKey == "" {
		return nil
	}
	return h
}
