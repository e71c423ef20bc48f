package workload

import (
	"context"
	"errors"
	"time"
)

// readCold writes once and then only reads, so that a cached read is waiting whenever an outage begins.
// On a raw volume it reads the first blocks.
func (v *volume) readCold(_ context.Context, done func()) error {
	a, err := v.open("cold", 2*page)
	if err != nil {
		return err
	}
	copy(a.buffer, v.content(0, len(a.buffer)))
	if err := errors.Join(a.write(), a.direct.Sync()); err != nil {
		return err
	}
	return every(2*time.Second, done, func(int) error { return expectCold(a.cached, a.offset, a.buffer) })
}

// readChanged reads what it has just written, which a rebuild or a migration has yet to copy.
func (v *volume) readChanged(_ context.Context, done func()) error {
	a, err := v.open("changed", 2*page)
	if err != nil {
		return err
	}
	return every(time.Second, done, func(n int) error {
		copy(a.buffer, v.content(n, len(a.buffer)))
		if err := a.write(); err != nil {
			return err
		}
		return expectCold(a.cached, a.offset, a.buffer)
	})
}
