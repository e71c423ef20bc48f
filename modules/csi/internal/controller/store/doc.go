// Package store is the Controller service's access to its objects in Kubernetes. It has what the packages volumes,
// attach and snapshots share: reads, Watch.GetOrCreate, and waits that explain a timeout.
//
// Reads come from informers. A cache may be behind, so an object that it lacks counts as gone only when
// the API server has said so: an answer OK from DeleteVolume or ControllerUnpublishVolume is a promise.
package store
