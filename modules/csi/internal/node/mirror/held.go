package mirror

import (
	"bufio"
	"context"
	"encoding/json"
	"io"
	"net/http"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/rest"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// held watches the mirrors that a node holds.
type held struct{ informer toolscache.SharedInformer }

func newHeld(config *rest.Config, scheme *runtime.Scheme, nodeID string) (*held, error) {
	config = rest.CopyConfig(config)
	config.APIPath, config.GroupVersion, config.ContentType = "/apis", &v1alpha1.GroupVersion, runtime.ContentTypeJSON
	config.NegotiatedSerializer = serializer.NewCodecFactory(scheme).WithoutConversion()
	api, err := rest.RESTClientFor(config)
	if err != nil {
		return nil, err
	}
	request := func(o metav1.ListOptions) *rest.Request {
		o.FieldSelector = fields.OneTermEqualSelector("status.holder.nodeID", nodeID).String()
		return api.Get().Resource("volumemirrors").SpecificallyVersionedParams(&o, metav1.ParameterCodec, metav1.SchemeGroupVersion)
	}
	informer := toolscache.NewSharedInformer(&toolscache.ListWatch{
		ListWithContextFunc: func(ctx context.Context, o metav1.ListOptions) (runtime.Object, error) {
			return request(o).Do(ctx).Get()
		},
		WatchFuncWithContext: func(ctx context.Context, o metav1.ListOptions) (watch.Interface, error) {
			o.Watch = true
			body, err := request(o).Stream(ctx)
			if err != nil {
				return nil, err
			}
			return watch.NewStreamWatcher(events{body, bufio.NewReader(body)}, apierrors.NewClientErrorReporter(http.StatusInternalServerError, http.MethodGet, "")), nil
		},
	}, &v1alpha1.VolumeMirror{}, 0)
	return &held{informer}, informer.SetTransform(cache.TransformStripManagedFields())
}

// events decodes a watch, which has one on each line. The decoder of client-go parses each event five times, and a
// failover causes several for each volume while other volumes wait for the processor.
type events struct {
	body  io.Closer
	lines *bufio.Reader
}

func (e events) Close() { _ = e.body.Close() }

func (e events) Decode() (watch.EventType, runtime.Object, error) {
	line, err := e.lines.ReadBytes('\n')
	if err != nil {
		return "", nil, err
	}
	var event struct {
		Type   watch.EventType
		Object v1alpha1.VolumeMirror
	}
	if err = json.Unmarshal(line, &event); event.Type != watch.Error {
		return event.Type, &event.Object, err
	}
	var failure struct{ Object metav1.Status }
	return watch.Error, &failure.Object, json.Unmarshal(line, &failure)
}

// Watch returns at once. It keeps Held current until ctx ends, and calls changed after each change.
func (w *held) Watch(ctx context.Context, changed func()) error {
	_, err := w.informer.AddEventHandler(toolscache.ResourceEventHandlerFuncs{
		AddFunc: func(any) { changed() }, UpdateFunc: func(_, _ any) { changed() }, DeleteFunc: func(any) { changed() },
	})
	if err == nil {
		go w.informer.RunWithContext(ctx) // it may sit out a back-off after ctx has ended
	}
	return err
}

// Held implements Objects.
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

// Watched implements Objects.
func (w *held) Watched(h handle.Handle) *v1alpha1.VolumeMirror {
	o, _, _ := w.informer.GetStore().GetByKey(h.Name)
	if m, is := o.(*v1alpha1.VolumeMirror); is && m.Status.Holder != nil && m.VolumeHandle() == h {
		return m
	}
	return nil
}
