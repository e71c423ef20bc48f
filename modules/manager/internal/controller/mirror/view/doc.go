// Package view answers questions about a VolumeMirror and the objects that were read for it. No question changes
// anything, and none reads from the cluster.
//
// Volume answers the questions about the whole volume, Replica those about one entry of status.replicas, and Facts
// those that the objects of a replica answer without the status. No answer is cached, so each follows the status
// while package plan changes it.
//
// A question whose answer depends on the clock has a second result, named recheck. It is the time at which the answer
// may change although no object does, or zero if there is no such time. The caller decides whether to reconcile then.
package view
