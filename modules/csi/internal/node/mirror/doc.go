// Package mirror keeps the mirror of a replicated volume in the kernel of the node that holds it.
//
// Each replica is a leg: a connection under a device that queues I/O while the connection is lost. So the
// kernel's mirror sees no error when a node or a link fails. It only waits, and acknowledges nothing.
//
//	several members:        top → mirror(members)
//	one member:             top → its queue
//	a replica is rebuilt:   top → mirror(its leg, which is never read; members)
//
// The top device is a gate, and counts the writes to each area. Each change of the legs begins a generation with a
// new mirror, and only the top device gets a new table. A mirror gets one only to release the writes that it holds.
//
// A leg is given up in this order: see that another one answers, record the replica as stale, clear the counters,
// and point the leg's queue at that of a member. That releases all I/O. The next generation's devices come afterwards.
//
// With fewer members than the volume demands, the queue of the lost leg is left as it is, and writes go on waiting.
//
// A file has what the devices should be. It is written first, so the next call finishes one that was killed.
package mirror
