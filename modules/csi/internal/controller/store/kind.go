package store

import (
	"context"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/csi/internal/controller/await"
)

// Kind stands for the objects of one kind.
type Kind[T client.Object] struct {
	// Name is the kind's name in the API.
	Name string
	// Empty returns an object to read into.
	Empty func() T

	// namespace is empty for a kind of cluster scope.
	namespace string
	// progress says what an object that is being deleted waits for.
	progress func(T) string
	store    *Store
	events   *await.Kind[T]
}

func (k *Kind[T]) register(ctx context.Context, informers cache.Informers) (err error) {
	k.events, err = await.NewKind(ctx, informers, k.store.Client, k.store.Live, k.Empty)
	return err
}

// Get reads the object with this name. Its error is the reader's.
func (k *Kind[T]) Get(ctx context.Context, reader client.Reader, name string) (T, error) {
	object := k.Empty()
	err := reader.Get(ctx, k.key(name), object)
	return object, err
}

// Watch begins to follow the object with this name, which need not exist. The caller closes the watch.
func (k *Kind[T]) Watch(name string) *Watch[T] {
	return &Watch[T]{kind: k, name: name, subscription: k.events.Subscribe(k.key(name))}
}

func (k *Kind[T]) key(name string) types.NamespacedName {
	return types.NamespacedName{Namespace: k.namespace, Name: name}
}

// describe names an object in a message.
func (k *Kind[T]) describe(name string) string {
	if k.namespace == "" {
		return k.Name + " " + name
	}
	return k.Name + " " + k.key(name).String()
}
