// Package guard is the layer that refuses direct I/O from a buffer that is not aligned.
//
// Most kernels refuse such a request on entry. Linux 6.18 leaves the check to the drivers, and the device mapper does
// not make it. A queue then takes the error of its namespace for a failed path, and a write crashes the kernel's mirror.
// The md driver makes the check, so on such a kernel pods reach their volume through an array:
//
//	top → fork → array → base → the volume
//	        └─── flushes ──────────┘
//
// The three other devices belong to the device mapper:
//
//   - The fork sends each flush to the volume directly too, because md reports success for a flush that has failed.
//     It also waits for a flush before it sends the write that came with that flush, which md does not.
//   - The top has the volume's exact size, and pods have it open. The fork is a little longer, since the device
//     mapper flushes only the devices that a table maps some sectors to.
//   - The base lets fork and array share the volume: md and the device mapper each open a device exclusively.
//
// A loop device makes the check too, but turns discards into writes of zeros, which would fill a thin volume.
package guard
