// Package mirror keeps the mirror of a replicated volume in the kernel of the node that holds the volume.
// docs/explanation/replication.md has the rules that it keeps.
//
// This package has only the order of the steps:
//
//	symptoms.go    tells the node's monitor which volumes need a repair; a failover begins here
//	open.go        connects the Current replicas, and records that writes begin; insert.go does that under a running pod
//	repair.go      is one reconcile of a volume; it calls the next five
//	reconnect.go   connects members again
//	members.go     gives up replicas: it records them as Stale, and only then lets I/O go on without them
//	rebuild.go     connects a Stale replica, copies what it lacks, and records it as Current
//	verify.go      compares the replicas
//	checkpoint.go  has the storage nodes count writes, so that a crash of this node costs no whole comparison
//	close.go       stops a volume in order, and takes it down
//	shutdown.go    prepares all volumes for the end of the node
//
// job.go runs the long steps in the background, and watch.go abandons a step that waits for a leg which has failed meanwhile.
//
// The packages below it own the state and the decisions:
//
//	record  what the devices should be, in a file that is written before they are changed
//	policy  which replicas are members, and what a copy may skip: pure functions
//	legs    the connections to the replicas
//	gate    the device-mapper devices above those connections
//	pace    which drives hang or crawl
//	resync  the copy and the comparison
//	kube    the VolumeMirror and the attachments in the API server
//
// The node's monitor calls Symptoms every few seconds and after each event of the kernel. It calls FailOver and Repair
// for a volume whose symptoms have changed. So no step waits for a job's I/O: it returns, and a later Repair goes on.
package mirror
