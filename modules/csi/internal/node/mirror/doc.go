// Package mirror keeps the mirror of a replicated volume in the kernel of the node that holds it.
//
// Each replica is a leg: a connection under a device that queues I/O while the connection is lost. So the
// kernel's mirror sees no error when a node or a link fails. It only waits, and acknowledges nothing.
//
//	all replicas are current:  top = mirror(legs)
//	one is away:               top → tracker = mirror(set, error), with a log; set = mirror(other legs)
//	it is being caught up:     top → tracker = mirror(set, its leg), with the same log
//
// A leg is given up in this order: record its replica as stale; then disconnect it, create a new set and tracker,
// and point its queue and top at that tracker. So the writes that waited for it reach the other
// replicas and the log. Sets and trackers belong to one generation, and each change of the members begins a new one.
//
// With fewer members than the volume demands, the queue of the lost leg is left as it is, and writes go on waiting.
//
// A file has what the devices should be. It is written first, so the next call finishes one that was killed.
package mirror
