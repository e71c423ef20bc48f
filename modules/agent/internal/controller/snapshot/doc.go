// Package snapshot reconciles the Snapshots of this node's volumes through their storage drivers. A
// snapshot that is recorded is never taken again, because its content would be different.
package snapshot
