package lock

import "sync"

// Each calls do for all items, for at most limit at a time, and returns when all calls have.
func Each[T any](items []T, limit int, do func(i int, item T)) {
	var running sync.WaitGroup
	slots := make(chan struct{}, limit)
	for i, item := range items {
		slots <- struct{}{}
		running.Go(func() {
			defer func() { <-slots }()
			do(i, item)
		})
	}
	running.Wait()
}
