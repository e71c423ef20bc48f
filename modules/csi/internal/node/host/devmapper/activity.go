package devmapper

import (
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
)

// Activity is what a device has done since it was created. Flushes and writes of zeroes count as writes.
type Activity struct {
	// Reads, Writes and Discards are the requests that have ended. Linux before 6.3 counts them and their bytes when
	// they begin. Every version adds their times when they end.
	Reads, Writes, Discards                 int64
	BytesRead, BytesWritten, BytesDiscarded int64
	// Waited is the sum of the times that the reads and writes took.
	Waited   time.Duration
	InFlight int64
	// ReadTime is the part of Waited that the reads took.
	ReadTime time.Duration
	// DiscardTime is the sum of the times that the discards took. It is not part of Waited.
	DiscardTime time.Duration
}

// Activity implements Mapper.
func (l *Linux) Activity(device blockdev.Number) (Activity, error) {
	// The columns of Documentation/block/stat.rst.
	const (
		reads, sectorsRead, readTime            = 0, 2, 3
		writes, sectorsWritten, writeTime       = 4, 6, 7
		inFlight                                = 8
		discards, sectorsDiscarded, discardTime = 11, 13, 14
	)
	text, err := l.statistics.Read(l.Sys + "/dev/block/" + device.String() + "/stat")
	if err != nil {
		return Activity{}, err
	}
	n := make([]int64, 0, 2*discards)
	for field := range strings.FieldsSeq(text) {
		if value, err := strconv.ParseInt(field, 10, 64); err == nil {
			n = append(n, value)
		}
	}
	if len(n) <= discardTime {
		return Activity{}, fmt.Errorf("device %s has the statistics %q", device, text)
	}
	return Activity{
		Reads:          n[reads],
		Writes:         n[writes],
		Discards:       n[discards],
		BytesRead:      n[sectorsRead] * sectorSize,
		BytesWritten:   n[sectorsWritten] * sectorSize,
		BytesDiscarded: n[sectorsDiscarded] * sectorSize,
		Waited:         time.Duration(n[readTime]+n[writeTime]) * time.Millisecond,
		InFlight:       n[inFlight],
		ReadTime:       time.Duration(n[readTime]) * time.Millisecond,
		DiscardTime:    time.Duration(n[discardTime]) * time.Millisecond,
	}, nil
}

// WritesInFlight implements Mapper.
func (l *Linux) WritesInFlight(device blockdev.Number) (writes int64, _ error) {
	text, err := blockdev.ReadAttribute(filepath.Join(l.Sys, "dev", "block", device.String(), "inflight"))
	if err != nil {
		return 0, err
	}
	if _, err := fmt.Sscan(text, new(int64), &writes); err != nil {
		return 0, fmt.Errorf("device %s has %q requests in flight: %w", device, text, err)
	}
	return writes, nil
}
