package cache

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// store has the objects of one kind.
type store struct {
	listType, itemType reflect.Type
	// scope selects the objects that are kept.
	scope client.ListOptions

	mu      sync.RWMutex
	objects map[client.ObjectKey]client.Object
	state   state
}

// state says how far the objects of a store can be trusted.
type state struct {
	listed bool
	polled bool
	// err is that of the last list or watch. The next successful list clears it.
	err error
}

func newStore(list client.ObjectList, scope []client.ListOption) *store {
	listType := reflect.TypeOf(list).Elem()
	items, _ := listType.FieldByName("Items")
	s := &store{listType: listType, itemType: items.Type.Elem()}
	s.scope.ApplyOptions(scope)
	return s
}

func (s *store) kind() string { return s.itemType.Name() }

func (s *store) newList() client.ObjectList {
	return reflect.New(s.listType).Interface().(client.ObjectList)
}

func (s *store) currentState() state {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.state
}

func (s *store) replace(objects map[client.ObjectKey]client.Object) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.objects = objects
	s.state.listed = true
	s.state.err = nil
}

func (s *store) put(object client.Object) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.objects[client.ObjectKeyFromObject(object)] = object
}

func (s *store) remove(object client.Object) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.objects, client.ObjectKeyFromObject(object))
}

func (s *store) setError(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.state.err = err
}

func (s *store) setPolled(polled bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.state.polled = polled
}

func (s *store) get(key client.ObjectKey, object client.Object) error {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if s.state.err != nil {
		return s.state.err
	}
	found := s.objects[key]
	if found == nil {
		return apierrors.NewNotFound(schema.GroupResource{Resource: s.kind()}, key.Name)
	}
	reflect.ValueOf(object).Elem().Set(reflect.ValueOf(found).Elem())
	return nil
}

func (s *store) list(list client.ObjectList, wanted client.ListOptions) error {
	found, err := s.matching(wanted)
	if err != nil {
		return err
	}
	slices.SortFunc(found, func(a, b client.Object) int {
		return cmp.Or(cmp.Compare(a.GetNamespace(), b.GetNamespace()), cmp.Compare(a.GetName(), b.GetName()))
	})
	items := make([]runtime.Object, len(found))
	for i, object := range found {
		items[i] = object
	}
	return meta.SetList(list, items)
}

func (s *store) matching(wanted client.ListOptions) ([]client.Object, error) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if s.state.err != nil {
		return nil, s.state.err
	}
	if selector := selectorText(wanted.FieldSelector); selector != "" && selector != selectorText(s.scope.FieldSelector) {
		return nil, fmt.Errorf("the dashboard cannot select %s by %s", s.kind(), selector)
	}
	var found []client.Object
	for key, object := range s.objects {
		if wanted.Namespace != "" && wanted.Namespace != key.Namespace {
			continue
		}
		if wanted.LabelSelector == nil || wanted.LabelSelector.Matches(labels.Set(object.GetLabels())) {
			found = append(found, object)
		}
	}
	return found, nil
}
