package attachment

import (
	"context"

	toolscache "k8s.io/client-go/tools/cache"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Observer acts on what the attachments of a node ask for. Its methods are called one at a time, and must not wait.
type Observer interface {
	Observe(context.Context, *v1alpha1.NVMeVolumeAttachment)
	// Forget is for one that is gone.
	Forget(*v1alpha1.NVMeVolumeAttachment)
}

// Watch shows the observers each state of the attachments, until ctx ends.
func Watch(ctx context.Context, attachments toolscache.ListerWatcher, observers ...Observer) {
	observe := func(o any) {
		for _, observer := range observers {
			observer.Observe(ctx, o.(*v1alpha1.NVMeVolumeAttachment))
		}
	}
	forget := func(o any) {
		if tombstone, ok := o.(toolscache.DeletedFinalStateUnknown); ok {
			o = tombstone.Obj
		}
		if a, ok := o.(*v1alpha1.NVMeVolumeAttachment); ok {
			for _, observer := range observers {
				observer.Forget(a)
			}
		}
	}
	update := func(before, after any) {
		if before.(*v1alpha1.NVMeVolumeAttachment).UID != after.(*v1alpha1.NVMeVolumeAttachment).UID {
			forget(before) // it was replaced while there was no watch
		}
		observe(after)
	}
	_, informer := toolscache.NewInformerWithOptions(toolscache.InformerOptions{
		ObjectType: &v1alpha1.NVMeVolumeAttachment{}, ListerWatcher: attachments,
		Handler: toolscache.ResourceEventHandlerFuncs{AddFunc: observe, UpdateFunc: update, DeleteFunc: forget},
	})
	informer.RunWithContext(ctx)
}
