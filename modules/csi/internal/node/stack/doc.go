// Package stack keeps a staged volume as layers, each on top of the one before:
//
//	link → crypt → guard → files or raw
//	mirrored, over a link for each replica → crypt → guard → files or raw
//	relayed, on the second node of a mirror → guard → raw
//	files, for NFS
//
// Each layer is a package below this one. It observes itself, comes up, expands and goes down. Stage, publish,
// expand, health and the monitor all work through these four methods, so they agree on what is there and repair it alike.
//
// The kernel has the truth. Each step observes before it acts, so the next call finishes one that
// was killed. The staging record is written before the first step and removed after the last.
//
// The upper layers may wait for I/O that only a repair of the link
// releases, so the link has a lock of its own, which nobody holds while waiting for such I/O.
package stack
