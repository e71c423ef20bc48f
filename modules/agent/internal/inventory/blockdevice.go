package inventory

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// BlockDevice is what a scan found at one path of Config.BlockDevices.
type BlockDevice struct {
	Path string
	// Name is the kernel name of the device; empty when the node has none at Path, or
	// when Path could not be followed.
	Name string
	// Refusal says why the device is not in the inventory; empty when it is, or when
	// the node does not have it.
	Refusal string
}

// Kernel names of the kinds of disk that may be named. Every other kind is refused:
// that keeps out DISTORT's own volumes (zvols, NVMe namespaces) and what is stacked on
// other devices (device mapper, md).
var (
	loopName   = regexp.MustCompile(`^loop[0-9]{1,7}$`)
	virtioName = regexp.MustCompile(`^vd[a-z]{1,4}$`)
	scsiName   = regexp.MustCompile(`^sd[a-z]{1,4}$`)
)

// errAbsent means that the node has no device at a path, which is not an error: all
// storage nodes get the same list.
var errAbsent = errors.New("no such device on this node")

// refusedError is a rule that a named device breaks. Unlike a failed read it leaves
// the scan complete, so that one wrong entry does not stop placement on the node.
type refusedError string

func (e refusedError) Error() string { return string(e) }

// scanBlockDevices adds the named block devices. A device with several names is added
// once, under the first name that is accepted.
func (r *Reader) scanBlockDevices(s *scan) {
	for _, path := range r.blockDevices {
		d, err := r.readBlockDevice(s, path)
		found := BlockDevice{Path: path, Name: d.Name}
		var refused refusedError
		switch {
		case errors.Is(err, errAbsent):
			found.Name = ""
		case errors.As(err, &refused):
			found.Refusal = err.Error()
		case err != nil:
			found.Refusal = "cannot be read: " + err.Error()
			s.degrade(Problem{Source: SourceBlock, Subject: path, Message: found.Refusal})
		case !slices.ContainsFunc(s.Drives, func(other Drive) bool { return other.Dev == d.Dev }):
			if d.State != StateLive {
				s.problem(Problem{Source: SourceBlock, Subject: path, Serial: d.Serial, Message: fmt.Sprintf("%s is %q, not running", d.Name, d.State)})
			}
			s.Drives = append(s.Drives, d)
		}
		s.BlockDevices = append(s.BlockDevices, found)
	}
}

// readBlockDevice returns the drive at a path. With an error, the drive has its kernel
// name where that is known.
func (r *Reader) readBlockDevice(s *scan, path string) (Drive, error) {
	dev, err := r.deviceNumber(filepath.Join(r.roots.Dev, strings.TrimPrefix(path, "/dev/")))
	if errors.Is(err, fs.ErrNotExist) {
		return Drive{}, errAbsent
	}
	if err != nil {
		return Drive{}, refusedError(err.Error())
	}
	dir, err := filepath.EvalSymlinks(r.sys("dev", "block", dev.String()))
	if errors.Is(err, fs.ErrNotExist) {
		return Drive{}, errAbsent // a device node without a device
	}
	if err != nil {
		return Drive{}, err
	}
	d := Drive{NamedPath: path, Name: filepath.Base(dir), Dev: dev, NUMANode: -1, State: StateLive}
	d.Path, d.Controller = filepath.Join(r.roots.Dev, d.Name), d.Name
	if exists(filepath.Join(dir, "partition")) {
		return r.readSpare(s, dir, d)
	}
	if err := checkKind(dir, d); err != nil {
		return d, err
	}
	if err := r.identify(dir, &d); err != nil {
		return d, err
	}
	function := pciFunction(dir)
	for _, id := range []string{d.Serial, filepath.Base(function)} {
		if r.deny[id] {
			return d, refusedError(fmt.Sprintf("is on the deny-list as %s", id))
		}
	}
	if n, err := readInt(function, "numa_node"); function != "" && err == nil && n >= 0 {
		d.NUMANode = int(n)
	}
	err = readGeometry(dir, &d)
	return d, err
}

// checkKind refuses what is not a whole loop device, virtio disk or SCSI disk.
func checkKind(dir string, d Drive) error {
	switch {
	case headName.MatchString(d.Name):
		return refusedError(fmt.Sprintf("is NVMe namespace %s; local PCIe drives are found without being named, and remote volumes are never used", d.Name))
	case loopName.MatchString(d.Name):
		return nil
	case !virtioName.MatchString(d.Name) && !scsiName.MatchString(d.Name):
		return refusedError(fmt.Sprintf("is %s; must be a loop device, a virtio disk or a SATA/SCSI disk", d.Name))
	case !stable(d.NamedPath, d.Name):
		return refusedError("may be another disk after a reboot; must be a stable path, such as one in /dev/disk/by-id or /dev/disk/by-path")
	}
	return nil
}

// readGeometry fills in the sizes, and refuses a device that cannot hold partitions.
func readGeometry(dir string, d *Drive) error {
	sectors, errSize := readInt(dir, "size")
	block, errBlock := readInt(dir, "queue", "logical_block_size")
	minors, errMinors := readInt(dir, "ext_range")
	ro, errRO := readInt(dir, "ro")
	if err := errors.Join(errSize, errBlock, errMinors, errRO); err != nil {
		return err
	}
	zoned, _ := readAttr(dir, "queue", "zoned") // absent from kernels without zoned devices
	switch {
	case block != 512 && block != 4096:
		return refusedError(fmt.Sprintf("has sectors of %d bytes; must be 512 or 4096", block))
	case sectors*SectorBytes < block:
		return refusedError("has size 0")
	case minors < 2:
		return refusedError("cannot have partitions; attach a loop device with losetup --partscan")
	case zoned == "host-managed":
		return refusedError("is a host-managed zoned disk; must accept random writes")
	}
	// The backing file of a loop device may end in the middle of a sector.
	d.SizeBytes, d.BlockBytes, d.ReadOnly = sectors*SectorBytes/block*block, block, ro != 0
	return nil
}

// pciFunction returns the sysfs directory of the nearest PCI function above a device's,
// or "".
func pciFunction(dir string) string {
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if pciAddress.MatchString(filepath.Base(dir)) {
			return dir
		}
	}
	return ""
}
