package link

import "sync"

// byQueue has a value for some queues, by the prefix of their names. It is safe for concurrent use.
type byQueue[V any] struct{ values sync.Map }

func (b *byQueue[V]) Load(prefix string) (V, bool) {
	stored, found := b.values.Load(prefix)
	value, _ := stored.(V)
	return value, found
}

func (b *byQueue[V]) Store(prefix string, value V) { b.values.Store(prefix, value) }

func (b *byQueue[V]) Delete(prefix string) { b.values.Delete(prefix) }
