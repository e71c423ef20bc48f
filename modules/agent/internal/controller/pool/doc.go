// Package pool reports the ZFS pools of this node in the status of its StorageNode.
package pool
