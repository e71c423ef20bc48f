package writecache

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/agent/internal/host/nvmeadmin"
	"github.com/distort-io/distort/modules/agent/internal/storage/zfs"
)

// Linux is the running host.
type Linux struct {
	Sys, Dev string
	Zvols    *Zvols
}

var _ Host = Linux{}

func (l Linux) sysfsOf(device string) (string, error) {
	var st unix.Stat_t
	if err := unix.Stat(device, &st); err != nil {
		return "", &os.PathError{Op: "stat", Path: device, Err: err}
	}
	return filepath.Join(l.Sys, "dev", "block", fmt.Sprintf("%d:%d", unix.Major(st.Rdev), unix.Minor(st.Rdev))), nil
}

func attribute(dir, name string) string {
	text, _ := os.ReadFile(filepath.Join(dir, name)) // an older kernel lacks some
	return strings.TrimSpace(string(text))
}

// Disks implements Host.
func (l Linux) Disks(device string) ([]Disk, error) {
	dir, err := l.sysfsOf(device)
	if err != nil {
		return nil, err
	}
	disks, err := disksBelow(dir)
	slices.SortFunc(disks, func(a, b Disk) int { return strings.Compare(a.Name, b.Name) })
	return slices.Compact(disks), err
}

func readDisk(dir string) Disk {
	d := Disk{Name: filepath.Base(dir), Sequence: attribute(dir, "diskseq")}
	d.Volatile = attribute(dir, "queue/write_cache") != "write through"
	// An administrator can set write_cache, but not fua, which the NVMe driver sets for exactly the drives with a cache.
	// Other disks can get a cache while they run.
	d.Cacheless = !d.Volatile && strings.HasPrefix(d.Name, "nvme") && attribute(dir, "queue/fua") == "0"
	return d
}

func disksBelow(link string) (disks []Disk, err error) {
	dir, err := filepath.EvalSymlinks(link)
	if err != nil {
		return nil, err
	}
	if attribute(dir, "partition") != "" {
		dir = filepath.Dir(dir)
	}
	below, err := filepath.Glob(filepath.Join(dir, "slaves", "*"))
	if len(below) == 0 {
		name := filepath.Base(dir)
		if strings.HasPrefix(name, "dm-") {
			return nil, fmt.Errorf("the drive below %s is gone", name)
		}
		return []Disk{readDisk(dir)}, err
	}
	for _, link := range below {
		more, err := disksBelow(link)
		if err != nil {
			return nil, err
		}
		disks = append(disks, more...)
	}
	return disks, nil
}

// From the NVMe base specification.
const (
	setFeatures        = 0x09
	getFeatures        = 0x0a
	volatileWriteCache = 0x06
)

// DisableCache implements Host for NVMe drives.
func (l Linux) DisableCache(d Disk) error {
	if !strings.HasPrefix(d.Name, "nvme") {
		return errors.New("only the write cache of an NVMe drive can be switched off")
	}
	drive, err := os.Open(filepath.Join(l.Dev, d.Name))
	if err != nil {
		return err
	}
	defer drive.Close()
	send := func(opcode uint8) (enabled bool, err error) {
		result, err := nvmeadmin.Send(drive, nvmeadmin.Command{Opcode: opcode, CDW10: volatileWriteCache})
		return result&1 != 0, err
	}
	if enabled, err := send(getFeatures); err != nil || !enabled {
		return err
	}
	if _, err := send(setFeatures); err != nil {
		return err
	}
	if enabled, err := send(getFeatures); err != nil || enabled {
		return errors.Join(errors.New("the drive keeps its write cache on"), err)
	}
	return drive.Sync()
}

// SyncAlways implements Host.
func (l Linux) SyncAlways(ctx context.Context, d Disk) error {
	dataset, _, err := zfs.Describe(filepath.Join(l.Dev, d.Name))
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	return l.Zvols.syncAlways(ctx, dataset)
}

// Flush implements Host.
func (Linux) Flush(device string) error {
	f, err := os.Open(device)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}
