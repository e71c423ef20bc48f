package protection

import (
	"bytes"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// FieldManager is the name under which the API server records what the driver wrote: the
// start of its user agent, in every release.
const FieldManager = "distort-csi"

// kinds are empty objects of what the driver creates.
var kinds = []client.Object{&v1alpha1.NVMePartition{}, &v1alpha1.Volume{}, &v1alpha1.Snapshot{}, &v1alpha1.NVMeVolumeAttachment{}}

// item is an object to reconcile, by its index in kinds.
type item struct {
	kind int
	key  client.ObjectKey
}

// New returns the Guard of the objects in a cache, which is not started yet. live reads from
// the API server.
func New(ctx context.Context, informers cache.Cache, c client.Client, live client.Reader, namespace string) (*Guard, error) {
	g := &Guard{client: c, live: live, namespace: namespace, queue: workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[item]())}
	context.AfterFunc(ctx, g.queue.ShutDown)
	for kind, empty := range kinds {
		informer, err := informers.GetInformer(ctx, empty)
		if err != nil {
			return nil, fmt.Errorf("informer for %T: %w", empty, err)
		}
		enqueue := func(o client.Object, due bool) {
			if due {
				g.queue.Add(item{kind, client.ObjectKeyFromObject(o)})
			}
		}
		_, err = informer.AddEventHandler(toolscache.ResourceEventHandlerFuncs{
			AddFunc: func(added any) {
				o := added.(client.Object)
				enqueue(o, unmarked(o) || retainedAttachment(o))
			},
			UpdateFunc: func(_, changed any) {
				// A restored volume may get its handle only when its PersistentVolume is there.
				o := changed.(client.Object)
				enqueue(o, unmarked(o) && v1alpha1.Restored(o) || retainedAttachment(o))
			},
		})
		if err != nil {
			return nil, fmt.Errorf("watch %T: %w", empty, err)
		}
	}
	return g, nil
}

func unmarked(o client.Object) bool {
	_, marked := o.GetAnnotations()[v1alpha1.DeletionProtectionAnnotation]
	return !marked && o.GetDeletionTimestamp() == nil
}

func retainedAttachment(o client.Object) bool {
	_, attachment := o.(*v1alpha1.NVMeVolumeAttachment)
	return attachment && v1alpha1.Retained(o)
}

// Run marks the objects that an earlier release of the driver created, and confirms the
// deletion of attachments that somebody deletes on purpose, until New's context ends.
func (g *Guard) Run(ctx context.Context) {
	nobody := &v1alpha1.NVMeVolumeAttachment{ObjectMeta: metav1.ObjectMeta{Namespace: g.namespace, Name: "none"}}
	if err := g.client.Patch(ctx, nobody, client.RawPatch(types.MergePatchType, []byte("{}")), client.DryRunAll); apierrors.IsForbidden(err) {
		g.forbidden.Store(true)
		log.FromContext(ctx).Error(err, "new objects get no deletion protection: the chart is older than the driver")
		return
	}
	for {
		next, ended := g.queue.Get()
		if ended {
			return
		}
		if err := client.IgnoreNotFound(g.reconcile(ctx, next)); err != nil && ctx.Err() == nil {
			log.FromContext(ctx).Error(err, "deletion protection", "object", next.key)
			g.queue.AddRateLimited(next)
		} else {
			g.queue.Forget(next)
		}
		g.queue.Done(next)
	}
}

func (g *Guard) reconcile(ctx context.Context, next item) error {
	o := kinds[next.kind].DeepCopyObject().(client.Object)
	if err := g.live.Get(ctx, next.key, o); err != nil { // the cache has no managedFields
		return err
	}
	switch {
	case unmarked(o):
		if ours, err := g.createdByDriver(ctx, o); err != nil || !ours {
			return err
		}
		return g.patch(ctx, o, v1alpha1.DeletionProtectionAnnotation, "true", client.MergeFromWithOptimisticLock{})
	case retainedAttachment(o):
		// Deleting an attachment is how an administrator fences a node.
		if swept, err := g.attachmentsAreSwept(ctx); err != nil || swept {
			return err
		}
		return g.Confirm(ctx, o)
	}
	return nil
}

// provisionedBy is the annotation that external-provisioner gives its PersistentVolumes.
const provisionedBy = "pv.kubernetes.io/provisioned-by"

// createdByDriver goes by managedFields. Placement clears those of a volume, which is then
// known by the PersistentVolume of its name.
func (g *Guard) createdByDriver(ctx context.Context, o client.Object) (bool, error) {
	if slices.ContainsFunc(o.GetManagedFields(), isDriversCreation) {
		return true, nil
	}
	if _, volume := o.(v1alpha1.Slice); !volume {
		return false, nil
	}
	pv := &corev1.PersistentVolume{}
	if err := g.live.Get(ctx, client.ObjectKey{Name: o.GetName()}, pv); err != nil || pv.Spec.CSI == nil {
		return false, client.IgnoreNotFound(err)
	}
	h, err := handle.Parse(pv.Spec.CSI.VolumeHandle)
	return err == nil && h.UID == string(v1alpha1.OriginalUID(o)) && pv.Annotations[provisionedBy] == v1alpha1.DriverName, nil
}

// isDriversCreation looks for a field that only the creator of an object writes.
func isDriversCreation(entry metav1.ManagedFieldsEntry) bool {
	if entry.Manager != FieldManager || entry.FieldsV1 == nil {
		return false
	}
	fields, err := entry.FieldsV1.MarshalJSON()
	return err == nil && (bytes.Contains(fields, []byte(`"f:requestFingerprint"`)) || bytes.Contains(fields, []byte(`"f:attachmentID"`)))
}

// attachmentsAreSwept reports whether all attachments are deleted because their namespace or
// their CRD is.
func (g *Guard) attachmentsAreSwept(ctx context.Context) (bool, error) {
	for name, kind := range map[string]metav1.TypeMeta{
		g.namespace: {APIVersion: "v1", Kind: "Namespace"},
		"nvmevolumeattachments." + v1alpha1.GroupVersion.Group: {APIVersion: "apiextensions.k8s.io/v1", Kind: "CustomResourceDefinition"},
	} {
		o := &metav1.PartialObjectMetadata{TypeMeta: kind}
		if err := g.live.Get(ctx, client.ObjectKey{Name: name}, o); err != nil || o.DeletionTimestamp != nil {
			return true, err
		}
	}
	return false, nil
}
