// Package snapshot reconciles the Snapshots of this node's volumes, ZFS's and SPDK's: it
// takes them, reports that in one status patch, and destroys them. One of ZFS that
// volumes were cloned from goes with the last of those; its object does not wait.
// Once a snapshot is recorded it is never taken again: what it would hold is not
// what it held.
package snapshot
