// Package layer has what the layers of a staged volume have in common.
package layer

import (
	"context"
	"errors"

	"github.com/go-logr/logr"
	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/telemetry/step"
)

// Layer is one level of a stack. Each method that takes a State finds there what the layers below
// have left, and leaves its own for those above.
type Layer interface {
	// Observe reads sysfs and the mount table. It sends no I/O, and cannot hang.
	Observe(*State) error
	// Up creates what is missing.
	Up(context.Context, *State) error
	// Expand follows the layer below to its size, which the lowest one waits to be at least so many bytes.
	Expand(ctx context.Context, st *State, atLeast int64) error
	// Down ends the layer without waiting for its I/O, after the layers below it have ended.
	Down(context.Context) error
}

// Top is the layer that pods use.
type Top interface {
	Layer
	// Publish shows it at a path.
	Publish(context.Context, *State, Target) error
	// Flush makes durable what was written, and keeps more from being written.
	Flush(context.Context, *State) error
}

// Link is the lowest layer of a block volume, which reaches the storage.
type Link interface {
	Layer
	Holder
	// Release removes the devices that have ended.
	Release(Shown) error
}

// Holder keeps a device from going away.
type Holder interface {
	// Holding keeps the namespace open while do runs, so that no other volume gets its name or number.
	Holding(ctx context.Context, namespace initiator.Device, do func() error) error
}

// Shown reports whether a pod still has the device node with this name. Such a device must stay: its number would go
// to another volume, which the pod could then read.
type Shown func(node string) bool

// FlushDevice runs flush, unless the device fails.
func FlushDevice(ctx context.Context, link Holder, log logr.Logger, st *State, flush func(context.Context) error) (err error) {
	if st.Away != nil {
		return nil
	}
	ctx, end := step.Begin(ctx, "flush")
	defer func() { end(err) }()
	if err = link.Holding(ctx, st.Namespace, func() error { return flush(ctx) }); errors.Is(err, unix.EIO) {
		log.Error(err, "the device fails, and is disconnected as it is")
		return nil
	}
	return err
}
