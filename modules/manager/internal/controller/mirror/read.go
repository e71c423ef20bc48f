package mirror

import (
	"context"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/binding"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/gather"
)

// loader reads a mirror with everything that belongs to it.
type loader struct {
	// reader supplies mirrors, replicas and attachments. It is the cache or the API server.
	reader client.Reader
	// cache supplies everything else, and has the indexes.
	cache         client.Reader
	bindings      *binding.Cache
	holders       holderNodes
	clock         func() time.Time
	namespace     string
	defaultDomain v1alpha1.DomainName
}

func (r *Reconciler) loader(reader client.Reader) loader {
	return loader{
		reader:        reader,
		cache:         r.Client,
		bindings:      r.Bindings,
		holders:       r.holderNodes(),
		clock:         r.Clock,
		namespace:     r.Namespace,
		defaultDomain: r.DefaultDomain,
	}
}

// load returns the view of a mirror, or nil if there is no such mirror.
func (l loader) load(ctx context.Context, name string) (*view.Volume, error) {
	m := &v1alpha1.VolumeMirror{}
	if err := l.reader.Get(ctx, client.ObjectKey{Name: name}, m); err != nil {
		return nil, client.IgnoreNotFound(err)
	}
	replicas, err := l.replicaNames(ctx, m)
	if err != nil {
		return nil, err
	}
	v := &view.Volume{Mirror: m, Facts: map[string]view.Facts{}, Now: l.clock()}
	if l.holders.lost(ctx, m) {
		v.LostHolder = m.Status.Holder.NodeID
	}
	v.PromisedDomains, err = l.bindings.Domains(ctx, m)
	if err != nil {
		return nil, err
	}
	for _, replica := range replicas {
		v.Facts[replica], err = l.loadFacts(ctx, m, replica)
		if err != nil {
			return nil, fmt.Errorf("read replica %s of VolumeMirror %s: %w", replica, name, err)
		}
	}
	if source, awaited := view.AwaitedSource(m); awaited {
		v.Source, err = l.loadSource(ctx, source)
	} else {
		err = l.addCloneTargets(ctx, v)
	}
	if err != nil {
		return nil, fmt.Errorf("read the source or the clones of VolumeMirror %s: %w", name, err)
	}
	return v, nil
}

// loadSource returns the view of the mirror with this handle. It returns nil unless that mirror exists and may hold data.
func (l loader) loadSource(ctx context.Context, source handle.Handle) (*view.Volume, error) {
	m := &v1alpha1.VolumeMirror{}
	if err := l.reader.Get(ctx, client.ObjectKey{Name: source.Name}, m); err != nil {
		return nil, client.IgnoreNotFound(err)
	}
	if m.VolumeHandle() != source || !v1alpha1.MayHoldData(m) {
		return nil, nil
	}
	return l.load(ctx, source.Name)
}

// addCloneTargets adds the facts of the first replica of each clone that waits for the volume.
func (l loader) addCloneTargets(ctx context.Context, v *view.Volume) error {
	own := v.Mirror.VolumeHandle()
	for _, request := range relatedMirrors(ctx, l.cache, own.String()) {
		clone := &v1alpha1.VolumeMirror{}
		if err := l.reader.Get(ctx, request.NamespacedName, clone); client.IgnoreNotFound(err) != nil {
			return err
		}
		if source, awaited := view.AwaitedSource(clone); !awaited || source != own {
			continue
		}
		target := view.CloneTargetName(clone)
		if clone.Status.Replica(target) == nil {
			continue
		}
		f, err := l.loadFacts(ctx, clone, target)
		if err != nil {
			return err
		}
		f.Clone = clone
		v.Facts[target] = f
	}
	return nil
}

// replicaNames lists the replicas in the status, the origin, and the objects that name the mirror.
func (l loader) replicaNames(ctx context.Context, m *v1alpha1.VolumeMirror) ([]string, error) {
	names := sets.New[string]()
	for _, replica := range m.Status.Replicas {
		names.Insert(replica.Name)
	}
	if m.Spec.Origin != "" {
		names.Insert(m.Name)
	}
	owned, err := gather.Replicas(ctx, l.cache, client.MatchingFields{byMirror: m.VolumeHandle().String()})
	if err != nil {
		return nil, err
	}
	for _, object := range owned {
		names.Insert(object.GetName())
	}
	return sets.List(names), nil
}

// loadFacts reads the facts of one replica of a mirror.
func (l loader) loadFacts(ctx context.Context, m *v1alpha1.VolumeMirror, name string) (view.Facts, error) {
	var uid types.UID
	if listed := m.Status.Replica(name); listed != nil {
		uid = listed.UID
	}
	object, err := findObject(ctx, l.reader, l.namespace, name, func(o v1alpha1.Slice) bool {
		sameUID := uid == "" || uid == v1alpha1.OriginalUID(o)
		return sameUID && model.HandleOf(o) == m.VolumeHandle()
	})
	if err != nil {
		return view.Facts{}, err
	}
	f := view.Facts{Object: object}
	if object != nil {
		uid = v1alpha1.OriginalUID(object)
	}
	if uid == "" {
		return f, nil
	}
	f.Attachment, err = l.loadAttachment(ctx, uid)
	if err != nil {
		return view.Facts{}, err
	}
	if name == m.Name && m.GetAccessMode() == v1alpha1.ReadWriteMany {
		f.Others, err = l.loadDirectAttachments(ctx, m, uid)
		if err != nil {
			return view.Facts{}, err
		}
	}
	f.BeingCopied, err = l.beingCopied(ctx, uid)
	if err != nil {
		return view.Facts{}, err
	}
	if object == nil || object.GetTargetNode() == "" {
		return f, nil
	}
	f.InHoldersZone = l.holders.sharesZone(ctx, m, object.GetTargetNode())
	f.Silent, err = l.nodeSilent(ctx, object.GetTargetNode())
	if err != nil {
		return view.Facts{}, err
	}
	f.Domains, err = l.nodeDomains(ctx, object.GetTargetNode())
	if err != nil {
		return view.Facts{}, err
	}
	f.Evacuation, err = readEvacuation(ctx, l.cache, object)
	return f, err
}

// findObject returns the NVMePartition or Volume that has this name and is wanted, or nil.
func findObject(ctx context.Context, reader client.Reader, namespace, name string, wanted func(v1alpha1.Slice) bool) (v1alpha1.Slice, error) {
	partition := &v1alpha1.NVMePartition{ObjectMeta: metav1.ObjectMeta{Namespace: namespace}}
	for _, object := range []v1alpha1.Slice{partition, &v1alpha1.Volume{}} {
		err := reader.Get(ctx, client.ObjectKey{Namespace: object.GetNamespace(), Name: name}, object)
		if apierrors.IsNotFound(err) {
			continue
		}
		if err != nil {
			return nil, err
		}
		if wanted(object) {
			return object, nil
		}
	}
	return nil, nil
}

// loadAttachment returns the attachment of the replica with this UID, or nil.
func (l loader) loadAttachment(ctx context.Context, uid types.UID) (*v1alpha1.NVMeVolumeAttachment, error) {
	a := &v1alpha1.NVMeVolumeAttachment{}
	key := client.ObjectKey{Namespace: l.namespace, Name: identity.AttachmentName(string(uid))}
	if err := l.reader.Get(ctx, key, a); err != nil {
		return nil, client.IgnoreNotFound(err)
	}
	return a, nil
}

// loadDirectAttachments returns those that nodes have got of a ReadWriteMany origin without its mirror.
func (l loader) loadDirectAttachments(ctx context.Context, m *v1alpha1.VolumeMirror, uid types.UID) (found []*v1alpha1.NVMeVolumeAttachment, _ error) {
	var cached v1alpha1.NVMeVolumeAttachmentList
	if err := l.cache.List(ctx, &cached, client.MatchingFields{byVolumeOfNode: string(uid)}, client.UnsafeDisableDeepCopy); err != nil {
		return nil, err
	}
	nodes := sets.New[string]()
	for i := range cached.Items {
		nodes.Insert(cached.Items[i].Spec.NodeID)
	}
	for _, user := range model.Of(m).Users() {
		nodes.Insert(user.NodeID)
	}
	for _, node := range sets.List(nodes) {
		a := &v1alpha1.NVMeVolumeAttachment{}
		err := l.reader.Get(ctx, client.ObjectKey{Namespace: l.namespace, Name: identity.SharedAttachmentName(string(uid), node)}, a)
		if client.IgnoreNotFound(err) != nil {
			return nil, err
		}
		if err == nil {
			found = append(found, a)
		}
	}
	return found, nil
}

// beingCopied reports whether a snapshot or a clone waits for the replica with this UID.
func (l loader) beingCopied(ctx context.Context, uid types.UID) (bool, error) {
	lists := []client.ObjectList{&v1alpha1.SnapshotList{}, &v1alpha1.NVMePartitionList{}, &v1alpha1.VolumeList{}, &v1alpha1.VolumeMirrorList{}}
	for _, list := range lists {
		if err := l.cache.List(ctx, list, client.MatchingFields{byAwaitedSource: string(uid)}, client.UnsafeDisableDeepCopy); err != nil {
			return false, err
		}
		if meta.LenList(list) > 0 {
			return true, nil
		}
	}
	return false, nil
}

// nodeSilent reports whether a storage node has no RDMAStorageNode, or one whose heartbeat has expired.
func (l loader) nodeSilent(ctx context.Context, name string) (bool, error) {
	node := &v1alpha1.RDMAStorageNode{}
	err := l.cache.Get(ctx, client.ObjectKey{Name: name}, node, client.UnsafeDisableDeepCopy)
	if apierrors.IsNotFound(err) {
		return true, nil
	}
	if err != nil {
		return false, err
	}
	return heartbeatExpired(node), nil
}

func heartbeatExpired(node *v1alpha1.RDMAStorageNode) bool {
	ready := meta.FindStatusCondition(node.Status.Conditions, v1alpha1.ConditionReady)
	return ready != nil && ready.Reason == v1alpha1.ReasonHeartbeatExpired
}

// nodeDomains returns the network domains that reach a storage node.
func (l loader) nodeDomains(ctx context.Context, name string) (eligibility.Domains, error) {
	owner := &v1alpha1.StorageNode{}
	err := l.cache.Get(ctx, client.ObjectKey{Name: name}, owner, client.UnsafeDisableDeepCopy)
	if apierrors.IsNotFound(err) {
		return eligibility.DomainsOf(nil, l.defaultDomain), nil
	}
	if err != nil {
		return nil, err
	}
	return eligibility.DomainsOf(owner, l.defaultDomain), nil
}
