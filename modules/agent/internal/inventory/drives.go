package inventory

import "context"

// Drives reads the drives of this node. Reader implements it.
type Drives interface {
	// Scan reads all local drives.
	Scan(ctx context.Context) Scan
	// Partitions returns the kernel's partitions of a drive. With numbers it may leave out the others.
	Partitions(device string, numbers ...int) ([]Partition, error)
	// Uses says what the host itself does with a device.
	Uses(device string) ([]Use, error)
}
