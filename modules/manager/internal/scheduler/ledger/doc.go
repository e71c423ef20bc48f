// Package ledger keeps the scheduler's candidates current from watch events, and reserves what the
// scheduler chooses. Drives and pools take the same steps: a decision in this process, a reservation in the
// status of an Account, and then the placement in the volume's spec.
//
// # Any number of managers never overcommit
//
// A decision is only a wish until it is in NVMeDevice.status.reservations. The list is
// changed under the resourceVersion that the plan was made from (Ledger.Plan, written by
// package capacity together with freeCapacity), and a partition is placed only after its
// reservation was written. The next write moves it to status.tally, so that a write costs
// the same on a full drive as on an empty one. A manager writes only when it has seen all
// that status.tally summarizes: it wrote that summary, or comes to the same by what its watch
// showed, or has asked the API server (Ledger.Confirm). So
//
//   - every placed partition is in the list or the summary, and whoever adds one has seen
//     all others: two managers that are active at once cannot give the same space
//     away, however far their watches lag behind and however long one of them was
//     stopped between two steps;
//   - the decisions that gather while a drive is being written share the next
//     write;
//   - a manager that dies between reservation and placement leaves a promise. The
//     next one keeps it: Ledger.Place returns what is reserved before it decides
//     anything.
//
// A reservation is dropped when its partition is placed elsewhere (two managers
// decided at once, and one patch of the partition won) or is gone. Both are final,
// so managers cannot disagree about them. That a partition is gone is known from
// its watch, or by a read from the API server of one that no watch ever showed. A
// reservation of a partition that is not placed yet is never dropped, because another
// manager may be about to act on it.
//
// Pools are the same with StorageNode.status.reservations, which lists the Volumes
// that the published samples do not contain. A Volume leaves the list
// when the sample in the same object has reached its accountedGeneration: the write
// that drops it holds under that object's version, so no manager ever sees a Volume
// in neither.
package ledger
