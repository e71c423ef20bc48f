// Package stack keeps a staged volume as layers, each on top of the one before:
//
//	fabric → queue → LUKS → filesystem or raw device
//	mirror, over a fabric and a queue for each replica → LUKS → filesystem or raw device
//	NFS
//
// A layer observes itself, comes up, expands and goes down. Stage, publish, expand, health and the
// monitor all work through these four methods, so they agree on what is there and repair it alike.
//
// The kernel has the truth. Each step observes before it acts, so the next call finishes one that
// was killed. The staging record is written before the first step and removed after the last.
//
// Fabric and queue, or the mirror, are the link. Any other layer may wait for I/O that only a repair of the link
// releases, so the link has a lock of its own, which nobody holds while waiting for such I/O.
package stack
