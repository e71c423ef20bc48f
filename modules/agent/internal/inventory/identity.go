package inventory

import (
	"cmp"
	"context"
	"slices"

	"github.com/distort-io/distort/modules/api/identity"
)

// LayoutID identifies the partition table or the physical volume of LVM on a drive. At most one field is set.
type LayoutID struct{ DiskGUID, PhysicalVolumeUUID string }

// DiskGUID is the GUID of DISTORT's partition table on this drive.
func (d Drive) DiskGUID() string { return cmp.Or(d.Adopted.DiskGUID, identity.DiskGUID(d.Serial)) }

// PhysicalVolumeUUID is that of DISTORT's physical volume on this drive.
func (d Drive) PhysicalVolumeUUID() string {
	return cmp.Or(d.Adopted.PhysicalVolumeUUID, identity.PhysicalVolumeUUID(d.Serial))
}

// VolumeGroup is the name of DISTORT's volume group on this drive. As in identity.VolumeGroup, it ends with
// the first half of that UUID.
func (d Drive) VolumeGroup() string { return identity.VolumeGroupPrefix + d.PhysicalVolumeUUID()[:16] }

// Detected is a drive with the serial number that follows from its hardware, its location and the agent's settings.
type Detected struct {
	Drive
	// Unshared is the serial number that an NVMe namespace has without Config.SharedSerials.
	Unshared string
	// Sequence is the kernel's number for the medium, which changes when that is replaced. It is empty before Linux 5.15.
	Sequence string
}

// Name is what a Namer has decided for one drive. The fields are those of Drive.
type Name struct {
	Serial  string
	Adopted LayoutID
	CopyOf  string
	// Err keeps the drive out of the scan, which is then not complete.
	Err error
}

// Namer lets drives keep the serial numbers that their volumes refer to.
type Namer interface {
	// Name returns one Name for each drive.
	Name(ctx context.Context, drives []Detected) []Name
}

// nameDrives replaces the detected serial numbers by those of the Namer.
func (r *Reader) nameDrives(ctx context.Context, s *scan) {
	if r.namer == nil {
		return
	}
	var detected []Detected
	for _, d := range s.Drives {
		sequence, _ := readAttr(r.sys("class", "block", d.Name), "diskseq")
		detected = append(detected, Detected{Drive: d, Unshared: s.unshared[d.Serial], Sequence: sequence})
	}
	problems := slices.Clone(s.Problems)
	s.Drives = nil
	for i, name := range r.namer.Name(ctx, detected) {
		d := detected[i].named(name)
		switch {
		case name.Err != nil:
			s.degrade(Problem{Source: d.source(), Subject: d.Name, Message: name.Err.Error()})
			continue
		case r.deny[d.Serial]:
			s.Denied = append(s.Denied, d)
		default:
			s.Drives = append(s.Drives, d)
		}
		for j, p := range problems {
			if p.Serial == detected[i].Serial {
				s.Problems[j].Serial = d.Serial
			}
		}
	}
}

func (found Detected) named(name Name) Drive {
	d := found.Drive
	d.Adopted, d.CopyOf = name.Adopted, name.CopyOf
	if name.Serial == d.Serial {
		return d
	}
	d.Serial, d.DetectedSerial = name.Serial, d.Serial
	// SPDK takes a drive only under the serial number that its controller reports.
	if d.Serial == found.Unshared && d.NamespaceID == 1 {
		d.NamespaceID = 0
	} else if d.NamedPath == "" {
		d.NamespaceID = max(1, d.NamespaceID)
	}
	return d
}
