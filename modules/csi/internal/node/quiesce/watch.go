package quiesce

import (
	"context"

	"github.com/go-logr/logr"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Run watches the attachments of a node until ctx ends, and returns when nothing is frozen.
func (s *Server) Run(ctx context.Context, c client.WithWatch, namespace, node string) {
	selected := func(o metav1.ListOptions) *client.ListOptions {
		return &client.ListOptions{Namespace: namespace, FieldSelector: fields.OneTermEqualSelector("spec.nodeID", node), Raw: &o, Limit: o.Limit, Continue: o.Continue}
	}
	observe := func(o any) { s.Observe(ctx, o.(*v1alpha1.NVMeVolumeAttachment)) }
	_, informer := toolscache.NewInformerWithOptions(toolscache.InformerOptions{
		ObjectType: &v1alpha1.NVMeVolumeAttachment{},
		ListerWatcher: &toolscache.ListWatch{
			ListWithContextFunc: func(ctx context.Context, o metav1.ListOptions) (runtime.Object, error) {
				list := &v1alpha1.NVMeVolumeAttachmentList{}
				return list, c.List(ctx, list, selected(o))
			},
			WatchFuncWithContext: func(ctx context.Context, o metav1.ListOptions) (watch.Interface, error) {
				return c.Watch(ctx, &v1alpha1.NVMeVolumeAttachmentList{}, selected(o))
			},
		},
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
