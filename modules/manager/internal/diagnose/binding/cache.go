package binding

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/network"
	"github.com/distort-io/distort/modules/manager/internal/kube/pvhandle"
)

// Record is what the manager's cache keeps in the place of a PersistentVolume. It has a type of its own,
// so that reading a PersistentVolume from that cache fails instead of returning blank fields.
type Record struct {
	// PartialObjectMetadata has only what an informer needs: name, UID and resourceVersion.
	metav1.PartialObjectMetadata
	// Handle is that of pvhandle.Of, and Attached that of pvhandle.Attached. Each is zero where that returns false.
	Handle, Attached handle.Handle
	Claim            *corev1.ObjectReference
	// Bound is true while that claim has the volume.
	Bound bool
	// Binding has what the PersistentVolume says while it is bound. It is never modified.
	Binding *medium.Binding
	// Domains are the network domains of its node affinity. They are never modified.
	Domains eligibility.Domains
}

// DeepCopyObject implements runtime.Object.
func (r *Record) DeepCopyObject() runtime.Object {
	return &Record{*r.DeepCopy(), r.Handle, r.Attached, r.Claim.DeepCopy(), r.Bound, r.Binding, r.Domains}
}

// BoundTo is the claim that has the volume, as "namespace/name", or "".
func (r *Record) BoundTo() string {
	if !r.Bound {
		return ""
	}
	return r.Claim.Namespace + "/" + r.Claim.Name
}

// Transform returns the cache's transform for PersistentVolumes.
func Transform(settings network.Settings) toolscache.TransformFunc {
	return func(o any) (any, error) {
		if pv, ok := o.(*corev1.PersistentVolume); ok {
			return recordOf(pv, settings), nil
		}
		return o, nil
	}
}

func recordOf(pv *corev1.PersistentVolume, settings network.Settings) *Record {
	r := &Record{}
	r.Name, r.UID, r.ResourceVersion = pv.Name, pv.UID, pv.ResourceVersion
	if h, ours := pvhandle.Attached(pv); ours {
		r.Handle, _ = pvhandle.Of(pv)
		r.Attached, r.Claim, r.Bound = h, pv.Spec.ClaimRef, pv.Spec.ClaimRef != nil && pv.Status.Phase == corev1.VolumeBound
		r.Domains = settings.Promised(pv)
	}
	if r.Bound {
		r.Binding = bindingOf(pv)
	}
	return r
}

// byName indexes Records by the object that their handle names, whatever its UID.
const byName = "spec.csi.volumeHandle.name"

// byClaim indexes them by BoundTo.
const byClaim = "spec.claimRef"

// Cache finds the PersistentVolumes of volumes.
type Cache struct {
	informers cache.Informers
}

// NewCache reads from informers that apply Transform to PersistentVolumes.
func NewCache(ctx context.Context, informers cache.Informers) (*Cache, error) {
	informer, err := informers.GetInformer(ctx, &corev1.PersistentVolume{})
	if err == nil {
		err = informer.AddIndexers(toolscache.Indexers{byName: func(o any) ([]string, error) {
			if h := o.(*Record).Handle; h != (handle.Handle{}) {
				return []string{nameIn(h)}, nil
			}
			return nil, nil
		}, byClaim: func(o any) ([]string, error) { return []string{o.(*Record).BoundTo()}, nil }})
	}
	if err != nil {
		return nil, fmt.Errorf("watch PersistentVolumes: %w", err)
	}
	return &Cache{informers}, nil
}

// naming returns the records that name the volume's object.
func (c *Cache) naming(ctx context.Context, s v1alpha1.Slice) ([]*Record, error) {
	return c.find(ctx, byName, nameIn(model.HandleOf(s)))
}

// OfClaim returns the records that are bound to a claim, which is given as "namespace/name". Callers must not modify them.
func (c *Cache) OfClaim(ctx context.Context, claim string) ([]*Record, error) {
	return c.find(ctx, byClaim, claim)
}

// Attaching returns the records by which Kubernetes attaches exactly this handle for users. Callers must not modify them.
func (c *Cache) Attaching(ctx context.Context, h handle.Handle) ([]*Record, error) {
	records, err := c.find(ctx, byName, nameIn(h.Plain()))
	return slices.DeleteFunc(records, func(r *Record) bool { return r.Attached != h }), err
}

// Bound returns the record by which a claim has the volume now, or nil. Of several it returns the latest.
func (c *Cache) Bound(ctx context.Context, s v1alpha1.Slice) (*Record, error) {
	records, err := c.naming(ctx, s)
	if records = slices.DeleteFunc(records, func(r *Record) bool { return !r.Bound || r.Handle != model.HandleOf(s) }); len(records) == 0 {
		return nil, err
	}
	return slices.MaxFunc(records, func(a, b *Record) int {
		return cmp.Or(cmp.Compare(a.Binding.Since, b.Binding.Since), cmp.Compare(a.Name, b.Name))
	}), err
}

// find waits until the cache is filled.
func (c *Cache) find(ctx context.Context, index, key string) (records []*Record, err error) {
	informer, err := c.informers.GetInformer(ctx, &corev1.PersistentVolume{})
	if err == nil && !informer.HasSynced() {
		err = &cache.ErrCacheNotStarted{}
	}
	if err != nil {
		return nil, fmt.Errorf("find the PersistentVolumes of %s: %w", key, err)
	}
	found, err := informer.(toolscache.SharedIndexInformer).GetIndexer().ByIndex(index, key)
	for _, o := range found {
		records = append(records, o.(*Record))
	}
	return records, err
}

// Handles are those of the PersistentVolumes that name the volume's object.
func (c *Cache) Handles(ctx context.Context, s v1alpha1.Slice) (all []handle.Handle, err error) {
	records, err := c.naming(ctx, s)
	for _, r := range records {
		all = append(all, r.Handle)
	}
	return all, err
}

// Claims are those that are bound to the volume.
func (c *Cache) Claims(ctx context.Context, s v1alpha1.Slice) (all []*corev1.ObjectReference, err error) {
	records, err := c.naming(ctx, s)
	for _, r := range records {
		if r.Handle == model.HandleOf(s) && r.Claim != nil {
			all = append(all, r.Claim.DeepCopy())
		}
	}
	return all, err
}

// Domains are the network domains in which the volume's PersistentVolumes let pods run.
func (c *Cache) Domains(ctx context.Context, s v1alpha1.Slice) (all eligibility.Domains, err error) {
	records, err := c.naming(ctx, s)
	for _, r := range records {
		if r.Handle == model.HandleOf(s) {
			all = append(all, r.Domains.Without(all)...)
		}
	}
	return all, err
}
