// Package agent is the storage node's part of DISTORT. distort-agent reports the node's drives, ZFS
// pools and addresses, creates volumes on claimed drives and declared pools, exports them over
// NVMe-oF or NFS, and admits and fences hosts.
//
// It has no Go API. Below internal, each folder imports only those after it:
//
//	app         options and wiring; backends.go registers the storage drivers
//	controller  the reconcilers: volume, snapshot, attachment, and the reporters of drives and pools
//	telemetry   traces and metrics
//	export      exports of a device, their restore after a restart, and their verification
//	storage     the Driver interface, and the drivers gpt, lvol and zfs
//	objects     reads from the cache of this node's objects
//	inventory   drives and addresses, read from sysfs
//	host        programs, block devices, PCI, udev and locks
package agent
