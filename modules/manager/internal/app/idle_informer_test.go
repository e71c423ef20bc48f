package app_test

import (
	"context"
	"fmt"
	"maps"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// newInformer is cache.Options.NewInformer.
func (m *observed) newInformer(source toolscache.ListerWatcher, object runtime.Object, resync time.Duration, indexers toolscache.Indexers) toolscache.SharedIndexInformer {
	return observedInformer{toolscache.NewSharedIndexInformer(source, object, resync, indexers), m, source}
}

// observedInformer observes each event handler that is added to it.
type observedInformer struct {
	toolscache.SharedIndexInformer
	manager *observed
	source  toolscache.ListerWatcher
}

func (i observedInformer) AddEventHandler(next toolscache.ResourceEventHandler) (toolscache.ResourceEventHandlerRegistration, error) {
	return i.AddEventHandlerWithOptions(next, toolscache.HandlerOptions{})
}

func (i observedInformer) AddEventHandlerWithOptions(next toolscache.ResourceEventHandler, o toolscache.HandlerOptions) (toolscache.ResourceEventHandlerRegistration, error) {
	h := &observedHandler{next: next, source: i.source, handled: versions{}}
	step(func() { i.manager.handlers = append(i.manager.handlers, h) })
	return i.SharedIndexInformer.AddEventHandlerWithOptions(h, o)
}

// versions are resourceVersions by object.
type versions map[toolscache.ObjectName]string

func (v versions) add(o client.Object) { v[toolscache.MetaObjectToName(o)] = o.GetResourceVersion() }

// observedHandler records the version of each object once the handler has returned, which
// is after it has queued its requests.
type observedHandler struct {
	next    toolscache.ResourceEventHandler
	source  toolscache.ListerWatcher
	handled versions
}

func (h *observedHandler) OnAdd(o any, initial bool) {
	h.next.OnAdd(o, initial)
	step(func() { h.handled.add(o.(client.Object)) })
}

func (h *observedHandler) OnUpdate(old, o any) {
	h.next.OnUpdate(old, o)
	step(func() { h.handled.add(o.(client.Object)) })
}

func (h *observedHandler) OnDelete(o any) {
	h.next.OnDelete(o)
	name, _ := toolscache.DeletionHandlingObjectToName(o) // fails only for what is no object
	step(func() { delete(h.handled, name) })
}

// current fails unless the handler has handled exactly what the API server has now.
func (h *observedHandler) current(ctx context.Context) error {
	list, err := toolscache.ToListerWatcherWithContext(h.source).ListWithContext(ctx, metav1.ListOptions{})
	if err != nil {
		return err
	}
	live := versions{}
	if err := meta.EachListItem(list, func(o runtime.Object) error { live.add(o.(client.Object)); return nil }); err != nil {
		return err
	}
	activity.Lock()
	defer activity.Unlock()
	if !maps.Equal(live, h.handled) {
		return fmt.Errorf("%T has %v, and a handler has seen %v", list, live, h.handled)
	}
	return nil
}
