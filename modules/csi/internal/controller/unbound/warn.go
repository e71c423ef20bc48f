package unbound

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
)

const (
	// cloneFinalizer is the finalizer with which csi-provisioner keeps a claim until its clones are bound.
	cloneFinalizer = "provisioner.storage.kubernetes.io/cloning-protection"
	// provisionerAnnotation names the driver that is to provision a claim.
	provisionerAnnotation = "volume.kubernetes.io/storage-provisioner"
	// reminder is how often a warning is repeated. The API server keeps an event for an hour.
	reminder = 50 * time.Minute
)

// ClaimCache configures the cache of claims. The Sweeper watches only their metadata, and keeps little of that.
func ClaimCache() cache.ByObject {
	keepDeletion := func(o any) (any, error) {
		if claim, ok := o.(*metav1.PartialObjectMetadata); ok {
			claim.Labels, claim.Annotations, claim.OwnerReferences, claim.ManagedFields = nil, nil, nil, nil
		}
		return o, nil
	}
	return cache.ByObject{Namespaces: map[string]cache.Config{cache.AllNamespaces: {}}, Transform: keepDeletion}
}

// warner tells the owners of claims what csi-provisioner does not.
type warner struct {
	store *store.Store
	// last has the time at which each lasting problem of a claim was reported.
	last map[problem]time.Time
}

type problem struct {
	claim  types.UID
	reason string
}

func newWarner(s *store.Store) *warner {
	return &warner{store: s, last: map[problem]time.Time{}}
}

// isDue reports whether a problem has not been reported lately.
func (w *warner) isDue(p problem) bool {
	maps.DeleteFunc(w.last, func(_ problem, at time.Time) bool { return time.Since(at) > reminder })
	_, reported := w.last[p]
	return !reported
}

func (w *warner) warn(ctx context.Context, claim client.Object, reason, message string) {
	w.last[problem{claim.GetUID(), reason}] = time.Now()
	w.store.Warn(ctx, store.Claim(client.ObjectKeyFromObject(claim).String()), reason, message)
}

// warnOfDeletedSources tells each deleted claim that a clone holds, and its clones, how to get it back.
func (w *warner) warnOfDeletedSources(ctx context.Context) error {
	claims := &metav1.PartialObjectMetadataList{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "PersistentVolumeClaimList"}}
	if err := w.store.Client.List(ctx, claims, client.UnsafeDisableDeepCopy); err != nil {
		return fmt.Errorf("list PersistentVolumeClaims: %w", err)
	}
	var failures []error
	for i := range claims.Items {
		claim := &claims.Items[i]
		if claim.DeletionTimestamp != nil && slices.Contains(claim.Finalizers, cloneFinalizer) {
			failures = append(failures, w.warnOfDeletedSource(ctx, claim))
		}
	}
	return errors.Join(failures...)
}

func (w *warner) warnOfDeletedSource(ctx context.Context, source client.Object) error {
	const reason = "SourceDeleted"
	deleted := problem{source.GetUID(), reason}
	if !w.isDue(deleted) {
		return nil
	}
	var neighbours corev1.PersistentVolumeClaimList
	if err := w.store.Live.List(ctx, &neighbours, client.InNamespace(source.GetNamespace())); err != nil {
		return fmt.Errorf("list the clones of PersistentVolumeClaim %s: %w", client.ObjectKeyFromObject(source), err)
	}
	w.last[deleted] = time.Now() // also for the claim of another driver, which gets no event
	advice := fmt.Sprintf("If no copy is running, or to keep the source, run kubectl distort undelete -n %s %s --apply. Deleting the clone first erases the source",
		source.GetNamespace(), source.GetName())
	for i := range neighbours.Items {
		clone := &neighbours.Items[i]
		name, waits := awaitedSource(clone)
		ours := clone.Annotations[provisionerAnnotation] == v1alpha1.DriverName
		if !waits || !ours || name != source.GetName() {
			continue
		}
		w.warn(ctx, clone, reason, fmt.Sprintf("The source %s was deleted. A copy that is running goes on, and this claim is bound when it is complete. %s", name, advice))
		w.warn(ctx, source, reason, fmt.Sprintf("This claim was deleted while it is being cloned. No new pod can use it, and it is erased when its clone %s is bound. %s", clone.Name, advice))
	}
	return nil
}

func (w *warner) warnOfFailedCopy(ctx context.Context, clone *corev1.PersistentVolumeClaim, failure error) {
	w.warn(ctx, clone, "CopyFailed", fmt.Sprintf(
		"The copy has failed and is erased: %v. If the source is Terminating, run kubectl distort undelete for it before you delete this claim", failure))
}

func (w *warner) warnOfFailedBinding(ctx context.Context, clone *corev1.PersistentVolumeClaim, failure error) {
	const reason = "BindingFailed"
	if w.isDue(problem{clone.UID, reason}) {
		w.warn(ctx, clone, reason, fmt.Sprintf("The copy is complete, and cannot be bound yet: %v", failure))
	}
}
