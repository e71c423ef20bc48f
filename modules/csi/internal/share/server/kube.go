package server

import (
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// apiTimeout bounds one request to the API server.
const apiTimeout = 30 * time.Second

// Kube implements Attachments with the API server.
type Kube struct {
	// Client has no cache.
	Client client.Client
	// Changes lists and watches the same attachments.
	Changes           toolscache.ListerWatcher
	Namespace, Server string
}

// Watch implements Attachments.
func (k Kube) Watch(ctx context.Context, changed func()) {
	_, informer := toolscache.NewInformerWithOptions(toolscache.InformerOptions{
		ObjectType: &v1alpha1.NVMeVolumeAttachment{}, ListerWatcher: k.Changes,
		Handler: toolscache.ResourceEventHandlerFuncs{
			AddFunc: func(any) { changed() }, UpdateFunc: func(_, _ any) { changed() }, DeleteFunc: func(any) { changed() },
		},
	})
	informer.RunWithContext(ctx)
}

// List implements Attachments.
func (k Kube) List(ctx context.Context) ([]v1alpha1.NVMeVolumeAttachment, error) {
	ctx, cancel := context.WithTimeout(ctx, apiTimeout)
	defer cancel()
	var list v1alpha1.NVMeVolumeAttachmentList
	if err := k.Client.List(ctx, &list, client.InNamespace(k.Namespace), client.MatchingFields{"spec.targetNode": k.Server}); err != nil {
		return nil, fmt.Errorf("list the attachments of %s: %w", k.Server, err)
	}
	return slices.DeleteFunc(list.Items, func(a v1alpha1.NVMeVolumeAttachment) bool { return !a.IsClient() }), nil
}

// SetStatus implements Attachments.
func (k Kube) SetStatus(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment, status v1alpha1.NVMeVolumeAttachmentStatus) error {
	if equality.Semantic.DeepEqual(a.Status, status) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, apiTimeout)
	defer cancel()
	base := a.DeepCopy()
	a.Status = status
	return outcome(a, k.Client.Status().Patch(ctx, a, client.MergeFromWithOptions(base, client.MergeFromWithOptimisticLock{})))
}

// Release implements Attachments.
func (k Kube) Release(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment) error {
	base := a.DeepCopy()
	if !controllerutil.RemoveFinalizer(a, v1alpha1.AccessFinalizer) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, apiTimeout)
	defer cancel()
	return outcome(a, k.Client.Patch(ctx, a, client.MergeFromWithOptions(base, client.MergeFromWithOptimisticLock{})))
}

// outcome ignores a write that came too late. The watch brings the change that it has lost against.
func outcome(a *v1alpha1.NVMeVolumeAttachment, err error) error {
	if err == nil || apierrors.IsNotFound(err) || apierrors.IsConflict(err) {
		return nil
	}
	return fmt.Errorf("write NVMeVolumeAttachment %s: %w", a.Name, err)
}
