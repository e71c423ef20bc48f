// Package snapshots takes, finds and deletes snapshots and group snapshots.
//
// The snapshot of a plain volume is one Snapshot object. The snapshot of a replicated volume is a Snapshot on each
// current replica. Each of these copies is a state that the volume had during the call, so any one of them restores it.
package snapshots
