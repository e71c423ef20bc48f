// Package mirror keeps the mirror of a replicated volume in the kernel of the node that holds the volume.
// docs/explanation/replication.md has the rules that it keeps.
//
// The package and those below it use these words:
//
//	holder      the one node that may connect to the volume's replicas
//	object      the volume's VolumeMirror in the API server; to "record" is to write its status
//	state       the volume's record.State on this node; to "save" is to write its file
//	leg         this node's attachment of one replica
//	queue       the device above a leg's connection; it holds I/O while the connection is lost
//	member      the leg of a Current replica; the leg of a replica that is being rebuilt is the joining leg
//	gate        the device that pods use
//	generation  one set of members with one size; each generation with several legs has a dm-mirror of its own
//
// This package has only the order of the steps:
//
//	symptoms.go    tells the node's monitor which volumes need a repair; a failover begins here
//	open.go        connects the Current replicas, and records that writes begin; insert.go and takeover.go do that under a running pod
//	repair.go      reconciles a volume until nothing more can be done; it calls the next six files
//	reconnect.go   connects members again
//	timeouts.go    fails the I/O of a volume with one replica when a timeout of its class has expired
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
// The node's monitor calls Symptoms every few seconds and after each event of the kernel. If Symptoms.CanFailOver is true,
// the monitor calls FailOver, and Repair later. For other symptoms it calls only Repair. Both hold the volume's lock, which
// the next failover needs. So no step waits for a job's I/O: the step returns, and a later Repair goes on.
package mirror
