package lvm_test

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/agent/internal/host/blockdev"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// TestRepairsOnTheRunningHost breaks a real thin pool, and follows docs/operations/lvm.md.
func TestRepairsOnTheRunningHost(t *testing.T) {
	newMachine := realMachines(t)
	t.Run("full data", func(t *testing.T) { fullData(newEnv(t, newMachine(t))) })
	t.Run("full metadata", func(t *testing.T) { fullMetadata(newEnv(t, newMachine(t))) })
	t.Run("damaged metadata", func(t *testing.T) { damagedMetadata(newEnv(t, newMachine(t))) })
	t.Run("lost drive", func(t *testing.T) { lostDrive(newEnv(t, newMachine(t))) })
}

// administer runs the node's own lvm on the group.
func (e *env) administer(name string, args ...string) {
	e.Helper()
	shell{e.T}.run(name, append([]string{"--config", `global{system_id_source="lvmlocal"} local{system_id="distort"}`}, args...)...)
}

func (e *env) pool() *drive.ThinPool {
	e.Helper()
	c, err := e.driver(thin).List(e.Context(), e.drive, media.VolumeGroup)
	e.must(err)
	return c.Group.Pool
}

// message is dmsetup message, without a process for each of a thousand.
func message(control *os.File, device, text string) error {
	var m struct {
		unix.DmIoctl
		sector uint64
		text   [64]byte
	}
	m.Version[0], m.Data_size, m.Data_start = unix.DM_VERSION_MAJOR, uint32(unsafe.Sizeof(m)), unix.SizeofDmIoctl
	copy(m.Name[:], device)
	copy(m.text[:], text)
	if _, _, errno := unix.Syscall(unix.SYS_IOCTL, control.Fd(), unix.DM_TARGET_MSG, uintptr(unsafe.Pointer(&m))); errno != 0 {
		return errno
	}
	return nil
}

// fullData frees a full pool by a discard that takes longer than the second after which the pool commits.
func fullData(e *env) {
	h, pool := shell{e.T}, identity.VolumeGroup(serial)+"-pool"
	e.changeDevice(func(s *v1alpha1.NVMeDeviceStatus) { s.OvercommitRatio = 2 })
	d := e.create(e.volume(thin, "a", driveSize), nil)
	h.run("sh", "-c", `! dd if=/dev/zero of="$0" bs=4M oflag=direct`, d.Path)
	if !e.pool().Full {
		e.Fatalf("the pool is %+v", e.pool())
	}
	table := strings.Fields(h.run("dmsetup", "table", pool+"_tdata"))
	h.run("dmsetup", "reload", pool+"_tdata", "--table", fmt.Sprintf("0 %s delay %[2]s 0 %[2]s 3000 %[2]s 0", table[1], table[3]+" "+table[4]))
	h.run("dmsetup", "resume", pool+"_tdata")
	h.run("blkdiscard", "--length", "64M", d.Path)
	if status := h.run("dmsetup", "status", "--noflush", pool+"-tpool"); !strings.Contains(status, "out_of_data_space") {
		e.Log("this kernel has noticed the free space by itself: " + status)
	}
	if p := e.pool(); p.Full {
		e.Errorf("after the discard the pool is %+v", p)
	}
	e.must(writeAt(d, 0))
}

func fullMetadata(e *env) {
	group, p, late := identity.VolumeGroup(serial), e.volume(thin, "a", 16*mib), e.volume(thin, "b", 16*mib)
	d := e.create(p, nil)
	shell{e.T}.scribble(d.Path, 0, 8*mib, mib)
	control, err := os.OpenFile("/dev/mapper/control", os.O_RDWR, 0)
	e.must(err)
	defer control.Close()
	// Each thin device takes a block of the metadata.
	for id := 1000; err == nil; id++ {
		err = message(control, group+"-pool-tpool", fmt.Sprint("create_thin ", id))
	}
	if pool := e.pool(); pool.Fault != "metadata_read_only" || pool.MetadataPercent != 100 {
		e.Fatalf("the pool is %+v after %v", pool, err)
	}
	if err := writeAt(d, 12*mib); err == nil || e.dirty(e.find(p)) != 8*mib {
		e.Errorf("a write to a new block: %v; %d bytes of 8 MiB are left", err, e.dirty(d))
	}
	if _, err := e.of(late).Create(e.Context(), late, nil); err == nil {
		e.Error("a volume was created")
	}

	e.administer("lvextend", "--poolmetadatasize", "+4m", group+"/pool")
	e.write(e.find(p))
	e.write(e.create(late, nil))
	if pool := e.pool(); pool.Fault != "" || e.dirty(d) != 16*mib {
		e.Errorf("the extended pool is %+v", pool)
	}
}

func damagedMetadata(e *env) {
	h, group, p := shell{e.T}, identity.VolumeGroup(serial), e.volume(thin, "a", 16*mib)
	h.scribble(e.create(p, nil).Path, 0, 8*mib, mib)
	table := strings.Fields(h.run("dmsetup", "table", group+"-pool_tmeta"))
	var sector int64
	_, err := fmt.Sscan(table[len(table)-1], &sector)
	e.must(err)
	e.reboot()
	superblock, err := blockdev.Host{}.Read(e.drive.Path, sector*512, 4096)
	e.must(err)
	open, err := blockdev.Host{}.Writer(e.drive.Path)
	e.must(err)
	e.must(errors.Join(open.Write(sector*512+spaceMapBlock(superblock)*4096, make([]byte, 4096)), open.Close()))

	_, err = e.of(p).Find(e.Context(), p)
	e.want(err, storage.ErrDamaged)
	e.administer("lvconvert", "--repair", "--yes", group+"/pool")
	e.administer("lvremove", "--yes", "--select", "lv_name =~ '^(pool_meta|lvol)[0-9]+$'", group)
	if d := e.find(p); e.dirty(d) != 8*mib || e.pool().Fault != "" {
		e.Errorf("after the repair %d bytes of 8 MiB are left, in pool %+v", e.dirty(d), e.pool())
	}
}

// lostDrive lets the pool fail, as it does on a drive that is pulled out, while exports keep its volumes open.
func lostDrive(e *env) {
	group, volumes := identity.VolumeGroup(serial), []*v1alpha1.NVMePartition{e.volume(thin, "a", 8*mib), e.volume(thin, "b", 8*mib)}
	var d storage.Device
	for _, p := range volumes {
		d = e.create(p, nil)
		shell{e.T}.scribble(d.Path, 0, 4*mib, mib)
		defer e.open(d)()
	}
	shell{e.T}.run("dmsetup", "wipe_table", "--force", group+"-pool_tdata", group+"-pool_tmeta")
	if writeAt(d, 6*mib) == nil {
		e.Fatal("the pool has taken a write without its drive")
	}
	for _, p := range volumes {
		d := e.find(p)
		if dirty := e.dirty(d); dirty != 4*mib {
			e.Errorf("%s has %d bytes of 4 MiB", p.Name, dirty)
		}
		e.must(writeAt(d, 6*mib))
	}
}

func writeAt(d storage.Device, offset int64) error {
	open, err := blockdev.Host{}.Writer(d.Path)
	if err != nil {
		return err
	}
	return errors.Join(open.Write(offset, []byte(strings.Repeat("x", mib))), open.Close())
}

// spaceMapBlock is where a thin pool's superblock says that the index of free metadata blocks is.
func spaceMapBlock(superblock []byte) int64 {
	const metadataSpaceMap, bitmapRoot = 192, 16
	return int64(binary.LittleEndian.Uint64(superblock[metadataSpaceMap+bitmapRoot:]))
}
