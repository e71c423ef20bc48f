package inventory

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/distort-io/distort/modules/api/identity"
)

// readSpare completes a named partition. It must be one of a local disk, and no volume: links such as
// those in /dev/disk/by-partlabel may also lead to what a tenant has created.
func (r *Reader) readSpare(s *scan, dir string, d Drive) (Drive, error) {
	disk, err := r.diskOf(s, filepath.Dir(dir), d.NamedPath)
	if err != nil {
		return d, err
	}
	p, errPlace := r.readPartition(filepath.Dir(dir), d.Name)
	event, errName := os.ReadFile(filepath.Join(dir, "uevent"))
	ro, errRO := readInt(dir, "ro")
	if err := errors.Join(errPlace, errName, errRO); err != nil {
		return d, err
	}
	d.Serial, d.Model, d.State, d.NUMANode = identity.PartitionSerial(disk.Serial, p.StartBytes), disk.Model, disk.State, disk.NUMANode
	d.SizeBytes, d.BlockBytes, d.ReadOnly, d.IsPartition = p.SizeBytes, disk.BlockBytes, ro != 0, true
	switch {
	case !stable(d.NamedPath, d.Name):
		return d, refusedError("may be another partition after a reboot; must be a stable path, such as one in /dev/disk/by-partuuid")
	case bytes.Contains(event, []byte("PARTNAME=vol-")):
		return d, refusedError(fmt.Sprintf("is partition %s, which is a volume of DISTORT's", d.Name))
	case r.deny[d.Serial]:
		return d, refusedError("is on the deny-list as " + d.Serial)
	}
	return d, nil
}

func (r *Reader) noteSpares(drives []Drive) {
	for _, d := range drives {
		if d.IsPartition {
			r.spares.Store(d.Name, d.VolumeGroup())
		}
	}
}

// diskOf returns the disk that has a named partition.
func (r *Reader) diskOf(s *scan, dir, named string) (Drive, error) {
	disk := Drive{Name: filepath.Base(dir), NamedPath: named, NUMANode: -1, State: StateLive}
	if i := slices.IndexFunc(s.Drives, func(d Drive) bool { return d.Name == disk.Name && d.NamedPath == "" }); i >= 0 {
		return s.Drives[i], nil
	}
	if !virtioName.MatchString(disk.Name) && !scsiName.MatchString(disk.Name) {
		return disk, refusedError(fmt.Sprintf("is a partition of %s; must be one of a virtio, SATA/SCSI or local NVMe drive that is not denied", disk.Name))
	}
	err := cmp.Or(r.identify(dir, &disk), readGeometry(dir, &disk))
	if err == nil && r.Denied(disk.Serial, filepath.Base(pciFunction(dir))) {
		err = refusedError(fmt.Sprintf("is a partition of %s, which is on the deny-list", disk.Name))
	}
	return disk, err
}
