// Package mdarray puts a device of the kernel's md driver over another block device. The array is a RAID 0 with
// one member and without metadata, so it passes every request on to the same sector, and no host assembles it.
package mdarray

import (
	"context"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
)

// Module is the kernel module that an array needs.
const Module = "raid0"

// Arrays has the effects; Linux is the real one. An array is known by its member, which it opens exclusively.
// The member is a device of the device mapper.
type Arrays interface {
	// Check reports why no array can be started. The kernel loads Module by itself, but not the md driver.
	Check() error
	// Start starts the array of a member and returns the array's number. It finishes a Start that was interrupted.
	// The size is in bytes.
	Start(ctx context.Context, member blockdev.Number, size int64) (blockdev.Number, error)
	// Resize changes the size of an array that may be in use, and returns its number. It fails if there is no array.
	Resize(member blockdev.Number, size int64) (blockdev.Number, error)
	// Stop removes the array of a member. It waits while the array is open. No such array is success.
	Stop(ctx context.Context, member blockdev.Number) error
}
