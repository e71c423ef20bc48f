// Package attach gives a node access to a volume, and revokes it. A call chooses one of three ways at its start:
//
//   - A plain volume gets an NVMeVolumeAttachment to its storage node, over NVMe-oF or, for a dataset, over NFS.
//   - A mirrored volume gets a holder or a second node in its status, and distort-manager attaches the replicas.
//   - A shared volume gets an NVMeVolumeAttachment of a client to its NFS server.
package attach
