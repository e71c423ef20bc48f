// Package resync copies and compares replicas while pods write to them. It sees disks, a way to drain the pods' I/O,
// and the evidence of what may be skipped. It knows nothing of devices or of the control plane.
package resync

import (
	"context"
	"time"

	"golang.org/x/time/rate"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/disk"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// So many chunks are in flight on a node at most, and each takes two buffers. Comparisons have buffers of their own,
// so that they hold up no rebuild.
const copyChunks, compareChunks = 16, 6

// Node has the memory and the rate limit that the jobs of all volumes share.
type Node struct {
	copying, comparing *buffers
	// limiter counts chunks.
	limiter *rate.Limiter
}

// NewNode limits how many bytes of volumes all jobs get through in a second. 0 is no limit.
func NewNode(bytesPerSecond int64) *Node {
	n := &Node{copying: newBuffers(copyChunks), comparing: newBuffers(compareChunks), limiter: unlimited()}
	if bytesPerSecond > 0 {
		n.limiter = rate.NewLimiter(rate.Limit(bytesPerSecond)/record.ChunkSize, maxDepth)
	}
	return n
}

func unlimited() *rate.Limiter { return rate.NewLimiter(rate.Inf, 0) }

// Replica is a disk that a job reads.
type Replica struct {
	Name string
	Disk disk.Disk
}

// Holes asks the storage nodes which ranges of their replicas need not be read.
type Holes struct {
	// Ask returns one answer for each replica.
	Ask func(context.Context) ([]v1alpha1.Holes, error)
	// Wait is how long a job waits for the answers before it begins without them. It still uses them when they arrive.
	Wait time.Duration
}

// LargestSectorSize returns the sector size that a mirror over the replicas has.
func LargestSectorSize(replicas []Replica) (largest int, _ error) {
	for _, r := range replicas {
		size, err := r.Disk.SectorSize()
		if err != nil {
			return 0, err
		}
		largest = max(largest, size)
	}
	return largest, nil
}
