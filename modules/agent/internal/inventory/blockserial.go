package inventory

import (
	"errors"
	"io/fs"
	"strings"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/api/identity"
)

// identify fills in the serial number, model and state of a named block device.
func (r *Reader) identify(dir string, d *Drive) error {
	var id string
	var err error
	switch {
	case loopName.MatchString(d.Name):
		file, err := r.backingFile(dir)
		d.Serial, d.Model = identity.LoopSerial(r.node, file), "loop device"
		return err
	case virtioName.MatchString(d.Name):
		d.Model = "virtio disk"
		id, err = r.virtioSerials.read(dir)
	default:
		d.Model, _ = readAttr(dir, "device", "model")
		if state, err := readAttr(dir, "device", "state"); err == nil && state != "running" {
			d.State = state
		}
		id, err = readAttr(dir, "device", "wwid")
	}
	if err != nil && !hasNoIdentifier(err) {
		return err
	}
	// Kernels differ in how much padding they leave in a WWID.
	switch id = strings.Join(strings.Fields(id), " "); {
	case id == "":
		d.Serial = identity.PathSerial(r.node, d.NamedPath)
	case validSerial(id):
		d.Serial = id
	default:
		d.Serial = identity.LongIDSerial(id)
	}
	return nil
}

// hasNoIdentifier reports whether a failed read means that the disk has no identifier:
// SCSI answers ENXIO or EINVAL without a usable VPD page 83h, virtio EOPNOTSUPP.
func hasNoIdentifier(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, unix.ENXIO) || errors.Is(err, unix.EINVAL) || errors.Is(err, unix.EOPNOTSUPP)
}

// serialCache holds the serial numbers of virtio disks. Reading one sends a command to
// the disk, behind its I/O, and every attachment scans; so it is read once for each
// disk sequence number, which the kernel never gives out twice.
type serialCache struct {
	mu    sync.Mutex
	byDir map[string]cachedSerial
}

type cachedSerial struct{ diskseq, serial string }

func (c *serialCache) read(dir string) (string, error) {
	diskseq, _ := readAttr(dir, "diskseq") // absent before Linux 5.15: nothing is cached
	c.mu.Lock()
	cached := c.byDir[dir]
	c.mu.Unlock()
	if diskseq != "" && cached.diskseq == diskseq {
		return cached.serial, nil
	}
	serial, err := readAttr(dir, "serial")
	if err != nil || serial == "" {
		return "", err // not cached: the kernel also shows an I/O error as an empty serial
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.byDir[dir] = cachedSerial{diskseq, serial}
	return serial, nil
}
