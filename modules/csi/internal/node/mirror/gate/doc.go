// Package gate keeps the device-mapper devices of a mirror as its record.State says.
//
//	several members:        gate → dm-mirror(the queues of the members)
//	one member:             gate → its queue
//	a replica is rebuilt:   gate → dm-mirror(its queue, which is never read; the queues of the members)
//
// The gate is the device that pods use. It counts the writes to each area of the volume. An error from below closes
// it, so that pods wait instead of getting that error: from a dm-mirror whose legs have all failed, or from a queue
// that refuses read-ahead while it is parked or gets a new table.
//
// Each generation has a dm-mirror of its own, and only the gate gets a new table. The reason is that a process which
// is killed while it reloads a dm-mirror leaves that device stuck until the node reboots. A dm-mirror gets a new
// table only to release the failed writes that it holds.
//
//	Node    lists and changes devices, one change of a device at a time
//	Gate    opens, closes and drains the gate of one volume
//	Layout  gives one volume the devices of its generation, and ends them
package gate
