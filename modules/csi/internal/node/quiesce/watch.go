package quiesce

import (
	"context"

	"github.com/go-logr/logr"
	toolscache "k8s.io/client-go/tools/cache"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Run watches the attachments of a node until ctx ends, and returns when nothing is frozen.
func (s *Server) Run(ctx context.Context, attachments toolscache.ListerWatcher) {
	observe := func(o any) { s.Observe(ctx, o.(*v1alpha1.NVMeVolumeAttachment)) }
	_, informer := toolscache.NewInformerWithOptions(toolscache.InformerOptions{
		ObjectType:    &v1alpha1.NVMeVolumeAttachment{},
		ListerWatcher: attachments,
		Handler: toolscache.ResourceEventHandlerFuncs{
			AddFunc:    observe,
			UpdateFunc: func(_, o any) { observe(o) },
			DeleteFunc: func(o any) {
				if tombstone, ok := o.(toolscache.DeletedFinalStateUnknown); ok {
					o = tombstone.Obj
				}
				if a, ok := o.(*v1alpha1.NVMeVolumeAttachment); ok {
					s.Forget(a.UID)
				}
			},
		},
	})
	informer.RunWithContext(logr.NewContext(ctx, s.Log))
	s.Wait()
}
