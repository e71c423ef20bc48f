package blockdev

import "context"

// Writer is a drive that is open for writing. Closing it is expensive: udev then has the
// kernel read the drive's table again, and probes every partition (udev(7), option watch). Zero and Write
// are safe for concurrent use.
type Writer interface {
	// Zero makes the length bytes from offset on read as zeros, durably.
	Zero(ctx context.Context, offset, length int64) error
	// Write writes whole blocks, durably.
	Write(offset int64, blocks []byte) error
	Close() error
}
