// Package mdarraytest has md arrays in memory.
package mdarraytest

import (
	"context"
	"io/fs"
	"maps"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/mdarray"
)

const major = 9

// Array is one that runs.
type Array struct {
	Number blockdev.Number
	Size   int64
}

// Arrays stands in for mdarray.Linux. The zero value has no arrays.
type Arrays struct {
	// Fault, when set, is asked before and, with " done" added, after each effect. An error is the call's answer.
	Fault func(op string) error
	// InUse, when set, reports whether an array is open. It cannot be stopped then.
	InUse func(blockdev.Number) bool

	mu       sync.Mutex
	byMember map[blockdev.Number]Array
}

var _ mdarray.Arrays = (*Arrays)(nil)

// All returns the arrays by their members.
func (a *Arrays) All() map[blockdev.Number]Array {
	a.mu.Lock()
	defer a.mu.Unlock()
	return maps.Clone(a.byMember)
}

func numberOf(member blockdev.Number) blockdev.Number {
	return blockdev.Number{Major: major, Minor: member.Minor}
}

// Check implements mdarray.Arrays.
func (*Arrays) Check() error { return nil }

// Start implements mdarray.Arrays.
func (a *Arrays) Start(_ context.Context, member blockdev.Number, size int64) (blockdev.Number, error) {
	return numberOf(member), a.around("start array", func() error {
		if a.byMember == nil {
			a.byMember = map[blockdev.Number]Array{}
		}
		a.byMember[member] = Array{Number: numberOf(member), Size: size}
		return nil
	})
}

// Resize implements mdarray.Arrays.
func (a *Arrays) Resize(member blockdev.Number, size int64) (blockdev.Number, error) {
	return numberOf(member), a.around("resize array", func() error {
		if _, running := a.byMember[member]; !running {
			return fs.ErrNotExist
		}
		a.byMember[member] = Array{Number: numberOf(member), Size: size}
		return nil
	})
}

// Stop implements mdarray.Arrays. It fails at once for an array that is open.
func (a *Arrays) Stop(_ context.Context, member blockdev.Number) error {
	if a.InUse != nil && a.InUse(numberOf(member)) {
		return unix.EBUSY
	}
	return a.around("stop array", func() error {
		delete(a.byMember, member)
		return nil
	})
}

func (a *Arrays) around(op string, effect func() error) error {
	if a.Fault != nil {
		if err := a.Fault(op); err != nil {
			return err
		}
	}
	a.mu.Lock()
	err := effect()
	a.mu.Unlock()
	if err != nil || a.Fault == nil {
		return err
	}
	return a.Fault(op + " done")
}
