package server

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/prometheus/procfs/blockdevice"
	"golang.org/x/sys/unix"
)

// Disk is the volume below the server.
type Disk interface {
	// Write returns when the storage has acknowledged a small write.
	Write() error
	// Progress counts the writes of anybody that the volume has completed, and the sectors of all writes.
	Progress() (writes, sectors uint64)
}

const (
	// writePause is how often the server proves that it still has the volume.
	writePause = 4 * time.Second
	// stallLimit is how long it serves without such proof. It must be shorter than the grace period of the next server.
	stallLimit = 20 * time.Second
)

// watchDisk sends an error when a write has failed, or none was completed for stallLimit. The writes of clients count too,
// since the server's own may wait behind them for an I/O limit.
func watchDisk(ctx context.Context, disk Disk) <-chan error {
	failure, results := make(chan error, 1), make(chan error)
	go func() {
		for pause(ctx, writePause); ctx.Err() == nil; pause(ctx, writePause) {
			select {
			case results <- disk.Write():
			case <-ctx.Done():
			}
		}
	}()
	go func() {
		writes, sectors := disk.Progress()
		stalled, tick := time.NewTimer(stallLimit), time.NewTicker(writePause)
		defer tick.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case <-stalled.C:
				failure <- fmt.Errorf("the volume has completed no write for %v", stallLimit)
				return
			case err := <-results:
				if err != nil {
					failure <- fmt.Errorf("the volume takes no writes: %w", err)
					return
				}
				stalled.Reset(stallLimit)
			case <-tick.C:
				// A flush counts as a write, and older kernels count the sectors of a write when it begins.
				if nowWrites, nowSectors := disk.Progress(); nowWrites > writes && nowSectors > sectors {
					writes, sectors = nowWrites, nowSectors
					stalled.Reset(stallLimit)
				}
			}
		}
	}()
	return failure
}

// fileDisk overwrites one block of a file, past the page cache. That needs no free space.
type fileDisk struct {
	file   *os.File
	block  []byte
	device uint64
}

// OpenDisk returns the Disk that has this directory.
func OpenDisk(dir string) (Disk, error) {
	file, err := os.OpenFile(filepath.Join(dir, "heartbeat"), os.O_WRONLY|os.O_CREATE|unix.O_DIRECT, 0o600)
	if err != nil {
		return nil, err
	}
	var stat unix.Stat_t
	if err := unix.Fstat(int(file.Fd()), &stat); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	block, err := unix.Mmap(-1, 0, os.Getpagesize(), unix.PROT_READ|unix.PROT_WRITE, unix.MAP_ANON|unix.MAP_PRIVATE) // direct I/O needs its alignment
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return fileDisk{file, block, stat.Dev}, nil
}

func (d fileDisk) Write() error {
	_, err := d.file.WriteAt(d.block, 0)
	return err
}

// Progress returns zeros if the counters cannot be read, which proves nothing.
func (d fileDisk) Progress() (writes, sectors uint64) {
	proc, err := blockdevice.NewFS("/proc", "/proc") // its second folder is for sysfs, which is not read
	if err != nil {
		return 0, 0
	}
	all, _ := proc.ProcDiskstats()
	for _, stats := range all {
		if unix.Mkdev(stats.MajorNumber, stats.MinorNumber) == d.device {
			return stats.WriteIOs, stats.WriteSectors
		}
	}
	return 0, 0
}
