package zfs

import (
	"context"

	"github.com/distort-io/distort/modules/agent/internal/host/lock"
)

// poolKey is what the calls of a batch have in common.
type poolKey struct {
	guid, name string
	ratio      float64
}

func (p Pool) key() poolKey { return poolKey{p.GUID, p.Name, p.OvercommitRatio} }

func (k poolKey) id() string { return k.guid }

func (k poolKey) pool() Pool { return Pool{GUID: k.guid, Name: k.name, OvercommitRatio: k.ratio} }

// onPool runs work as this process's only change of the pool.
func onPool[T any](ctx context.Context, m *Manager, p Pool, work func(context.Context) (T, error)) (T, error) {
	return lock.With(ctx, m.pools, p.GUID, func(ctx context.Context) (T, error) {
		m.count(p)
		defer m.count(p)
		return work(ctx)
	})
}

// changeQueue is onPool for changes that are made together.
func changeQueue[In, Out any](m *Manager, serve func(context.Context, Pool, []*lock.Call[In, Out]) error) *lock.Queue[poolKey, In, Out] {
	return lock.NewQueue(m.pools, poolKey.id, func(ctx context.Context, k poolKey, calls []*lock.Call[In, Out]) error {
		m.count(k.pool())
		defer m.count(k.pool())
		return serve(ctx, k.pool(), calls)
	})
}

func (m *Manager) count(p Pool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.changes[p.GUID]++
}

// watch returns a function that reports whether the pool has stayed unchanged since this call. If so, it first calls then,
// and no change begins meanwhile.
func (m *Manager) watch(p Pool) (unchanged func(then func()) bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	before := m.changes[p.GUID]
	return func(then func()) bool {
		m.mu.Lock()
		defer m.mu.Unlock()
		if before%2 != 0 || m.changes[p.GUID] != before {
			return false
		}
		then()
		return true
	}
}

// programsAtOnce bounds the programs of a batch that run at the same time.
const programsAtOnce = 16

// atOnce does a step of each call that has not failed. ZFS commits changes that come together in one transaction group.
func atOnce[In, Out any](calls []*lock.Call[In, Out], step func(*lock.Call[In, Out]) error) {
	lock.Each(lock.Going(calls), programsAtOnce, func(_ int, c *lock.Call[In, Out]) { c.Err = step(c) })
}
