// Package nfsstat reads what the kernel's NFS client has counted for each mount.
package nfsstat

import (
	"fmt"
	"strings"
	"time"

	"github.com/prometheus/procfs"

	"github.com/distort-io/distort/modules/csi/internal/share"
	"github.com/distort-io/distort/modules/csi/internal/telemetry/metrics"
)

// Read returns the reads and writes by the exported path. It sends nothing to a server.
func Read() (map[string]metrics.IO, error) {
	self, err := procfs.Self()
	var mounts []*procfs.Mount
	if err == nil {
		mounts, err = self.MountStats()
	}
	if err != nil {
		return nil, fmt.Errorf("read the statistics of NFS mounts: %w", err)
	}
	found := map[string]metrics.IO{}
	for _, m := range mounts {
		stats, isNFS := m.Stats.(*procfs.MountStatsNFS)
		_, path, hasPath := strings.Cut(share.WithoutKey(m.Device), ":/")
		if !isNFS || !hasPath {
			continue
		}
		// Linux reads with READ_PLUS where the server has that.
		found["/"+path] = metrics.IO{Read: sum(stats, "READ", "READ_PLUS", stats.Bytes.ReadTotal), Write: sum(stats, "WRITE", "", stats.Bytes.WriteTotal)}
	}
	return found, nil
}

func sum(stats *procfs.MountStatsNFS, operation, variant string, bytes uint64) metrics.Transfers {
	t := metrics.Transfers{Bytes: int64(bytes)}
	for _, o := range stats.Operations {
		if o.Operation == operation || o.Operation == variant {
			t.Operations += int64(o.Requests)
			t.Time += time.Duration(o.CumulativeTotalRequestMilliseconds) * time.Millisecond
		}
	}
	return t
}
