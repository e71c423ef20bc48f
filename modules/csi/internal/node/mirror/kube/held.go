package kube

import (
	"context"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	toolscache "k8s.io/client-go/tools/cache"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/listwatch"
)

// held watches the mirrors that a node holds, and those whose second node it is.
type held struct{ informer, asSecond toolscache.SharedInformer }

func newHeld(config *rest.Config, scheme *runtime.Scheme, nodeID string) (*held, error) {
	source, err := listwatch.Mirrors(config, scheme, nodeID)
	if err != nil {
		return nil, err
	}
	asSecond, err := listwatch.MirrorsOfSecondNode(config, scheme, nodeID)
	if err != nil {
		return nil, err
	}
	return &held{
		informer: toolscache.NewSharedInformer(source, &v1alpha1.VolumeMirror{}, 0),
		asSecond: toolscache.NewSharedInformer(asSecond, &v1alpha1.VolumeMirror{}, 0),
	}, nil
}

// Watch returns at once. It keeps Held and Seconded current until ctx ends, and calls changed after each change.
func (w *held) Watch(ctx context.Context, changed func()) error {
	for _, informer := range []toolscache.SharedInformer{w.informer, w.asSecond} {
		_, err := informer.AddEventHandler(toolscache.ResourceEventHandlerFuncs{
			AddFunc: func(any) { changed() }, UpdateFunc: func(_, _ any) { changed() }, DeleteFunc: func(any) { changed() },
		})
		if err != nil {
			return err
		}
		go informer.RunWithContext(ctx) // it may sit out a back-off after ctx has ended
	}
	return nil
}

// ObserveSeconded calls changed with Seconded, now and after each change of that.
func (w *held) ObserveSeconded(changed func(map[handle.Handle]*v1alpha1.VolumeMirror)) error {
	call := func(any) { changed(w.Seconded()) }
	_, err := w.asSecond.AddEventHandler(toolscache.ResourceEventHandlerFuncs{AddFunc: call, UpdateFunc: func(_, o any) { call(o) }, DeleteFunc: call})
	return err
}

// Seconded implements relay.Objects.
func (w *held) Seconded() map[handle.Handle]*v1alpha1.VolumeMirror {
	all := map[handle.Handle]*v1alpha1.VolumeMirror{}
	for _, o := range w.asSecond.GetStore().List() {
		if m, is := o.(*v1alpha1.VolumeMirror); is && m.Status.SecondNode != nil {
			all[m.VolumeHandle()] = m
		}
	}
	return all
}

// Held implements mirror.Objects.
func (w *held) Held() map[handle.Handle]*v1alpha1.VolumeMirror {
	if !w.informer.HasSynced() {
		return nil
	}
	all := map[handle.Handle]*v1alpha1.VolumeMirror{}
	for _, o := range w.informer.GetStore().List() {
		if m, is := o.(*v1alpha1.VolumeMirror); is && m.Status.Holder != nil {
			all[m.VolumeHandle()] = m
		}
	}
	return all
}

// Watched implements mirror.Objects.
func (w *held) Watched(h handle.Handle) *v1alpha1.VolumeMirror {
	o, _, _ := w.informer.GetStore().GetByKey(h.Name)
	if m, is := o.(*v1alpha1.VolumeMirror); is && m.Status.Holder != nil && m.VolumeHandle() == h {
		return m
	}
	return nil
}
