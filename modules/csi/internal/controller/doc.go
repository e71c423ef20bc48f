// Package controller is the CSI Controller service. It turns requests into NVMePartition, Volume, VolumeMirror,
// NVMeVolumeAttachment and Snapshot objects. It then waits, by watch and within the caller's deadline, until
// distort-manager and distort-agent have carried them out.
//
// This package has only the RPCs. Each one parses its request with package request, locks its volume or snapshot
// against a second operation, calls a method of a package below, and builds the response. Imports go down this list:
//
//   - origin finds the trace to which a call belongs.
//   - volumes, attach and snapshots do the work of the calls.
//   - noderequest asks the nodes of a volume to flush it, to freeze it, or to expand its filesystem.
//   - store reads, creates and awaits objects. inventory knows the capacity of the storage nodes.
//   - refusal has the errors and their gRPC codes, and progress says what an object waits for.
//   - await waits for the events of an informer, and protection guards objects against deletion by others.
package controller
