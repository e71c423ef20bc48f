package app_test

import (
	"context"
	"fmt"
	"maps"
	"time"

	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// newInformer is cache.Options.NewInformer.
func (m *observed) newInformer(objects toolscache.ListerWatcher, object runtime.Object, resync time.Duration, indexers toolscache.Indexers) toolscache.SharedIndexInformer {
	return observedInformer{toolscache.NewSharedIndexInformer(objects, object, resync, indexers), m, &source{objects}}
}

// observedInformer observes each event handler that is added to it.
type observedInformer struct {
	toolscache.SharedIndexInformer
	manager *observed
	source  *source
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
	source  *source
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

// source is what one informer lists. All handlers of that informer share it.
type source struct{ toolscache.ListerWatcher }

// handledBy fails unless each handler has handled exactly what the API server has now.
func (s *source) handledBy(ctx context.Context, handlers []*observedHandler) error {
	list, err := toolscache.ToListerWatcherWithContext(s.ListerWatcher).ListWithContext(ctx, metav1.ListOptions{})
	if err != nil {
		return err
	}
	live := versions{}
	if err := meta.EachListItem(list, func(o runtime.Object) error { live.add(o.(client.Object)); return nil }); err != nil {
		return err
	}
	activity.Lock()
	defer activity.Unlock()
	for _, h := range handlers {
		if !maps.Equal(live, h.handled) {
			return fmt.Errorf("%T has %v, and a handler has seen %v", list, live, h.handled)
		}
	}
	return nil
}

// allHandled lists each source once. It lists them at the same time, because the API server may wait
// a tenth of a second for its cache before it answers a list.
func allHandled(ctx context.Context, handlers []*observedHandler) error {
	bySource := map[*source][]*observedHandler{}
	for _, h := range handlers {
		bySource[h.source] = append(bySource[h.source], h)
	}
	var lists errgroup.Group
	for s, itsHandlers := range bySource {
		lists.Go(func() error { return s.handledBy(ctx, itsHandlers) })
	}
	return lists.Wait()
}
