// Package volume reconciles the NVMePartitions and Volumes of this node. It checks that the volume may
// use its drive or pool, has the volume's storage.Driver create the device, exports that, and reports
// the result in one status patch. A deletion takes the same steps in reverse.
//
// Each reconcile observes the node and trusts no earlier condition. The only thing that it takes from
// the status is the device's identity: once that is recorded, a missing device is data loss, and is
// not recreated.
package volume
