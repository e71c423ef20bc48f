package lvol

import "context"

// Traffic is the I/O of one direction since SPDK has loaded a bdev.
type Traffic struct {
	Operations, Bytes uint64
	// Seconds is the sum of the operations' latencies.
	Seconds float64
}

// Stats is the I/O of a bdev.
type Stats struct{ Read, Write, Unmap Traffic }

// Stats reads the I/O of all bdevs in one call (bdev_get_iostat), by their names; that
// of a volume is its UUID.
func (v *Volumes) Stats(ctx context.Context) (map[string]Stats, error) {
	var answer struct {
		TicksPerSecond float64 `json:"tick_rate"`
		Bdevs          []struct {
			Name       string  `json:"name"`
			Reads      uint64  `json:"num_read_ops"`
			ReadBytes  uint64  `json:"bytes_read"`
			ReadTicks  float64 `json:"read_latency_ticks"`
			Writes     uint64  `json:"num_write_ops"`
			WriteBytes uint64  `json:"bytes_written"`
			WriteTicks float64 `json:"write_latency_ticks"`
			Unmaps     uint64  `json:"num_unmap_ops"`
			UnmapBytes uint64  `json:"bytes_unmapped"`
			UnmapTicks float64 `json:"unmap_latency_ticks"`
		} `json:"bdevs"`
	}
	if err := v.client.Call(ctx, "bdev_get_iostat", nil, &answer); err != nil {
		return nil, err
	}
	all := make(map[string]Stats, len(answer.Bdevs))
	for _, b := range answer.Bdevs {
		all[b.Name] = Stats{
			Read:  Traffic{b.Reads, b.ReadBytes, b.ReadTicks / answer.TicksPerSecond},
			Write: Traffic{b.Writes, b.WriteBytes, b.WriteTicks / answer.TicksPerSecond},
			Unmap: Traffic{b.Unmaps, b.UnmapBytes, b.UnmapTicks / answer.TicksPerSecond},
		}
	}
	return all, nil
}
