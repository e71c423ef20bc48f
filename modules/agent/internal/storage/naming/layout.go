package naming

import (
	"cmp"
	"errors"
	"regexp"
	"slices"

	"github.com/distort-io/distort/modules/agent/internal/host/blockdev"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt/ondisk"
	"github.com/distort-io/distort/modules/agent/internal/storage/lvol/spdkdrive"
	"github.com/distort-io/distort/modules/api/identity"
)

// Layout is what DISTORT has written to a drive, under any serial number. It is zero for any other drive.
type Layout struct {
	inventory.LayoutID
	// Store is the name of a logical volume store of SPDK.
	Store string
	// Empty is true for a partition table without volumes. The other layouts are removed with their last volume.
	Empty bool
}

// DISTORT's tables have GUIDs of version 8, and its physical volumes have only hexadecimal digits.
// Partitioning tools write version 4, and LVM draws from 62 characters.
var (
	derivedGUID = regexp.MustCompile(`^.{14}8...-[89ab]`)
	derivedUUID = regexp.MustCompile(`^[0-9a-f]{32}$`)
)

// ReadLayout reads only places of the drive that no volume covers.
func ReadLayout(d inventory.Drive) (Layout, error) {
	head, err := blockdev.Host{}.Read(d.Path, 0, media.LabelBytes)
	if err != nil {
		return Layout{}, err
	}
	if uuid := media.LabelUUID(head); derivedUUID.MatchString(uuid) {
		return Layout{LayoutID: inventory.LayoutID{PhysicalVolumeUUID: uuid}}, nil
	}
	if d.IsPartition {
		return Layout{}, nil
	}
	if store := media.StoreName(blockdev.Host{}, d, head); store != "" {
		return Layout{Store: store}, nil
	}
	table, err := ondisk.Host{}.Table(d)
	if err != nil && !errors.Is(err, ondisk.ErrInvalid) {
		return Layout{}, err
	}
	if !derivedGUID.MatchString(table.GUID) {
		return Layout{}, nil
	}
	used := slices.ContainsFunc(table.Entries, func(e ondisk.Entry) bool { return e.Type == gpt.TypeGUID })
	return Layout{LayoutID: inventory.LayoutID{DiskGUID: table.GUID}, Empty: !used}, nil
}

// BelongsTo reports whether the layout was written or adopted under a serial number.
func (l Layout) BelongsTo(serial string) bool {
	switch {
	case serial == "" || l == Layout{}:
		return false
	case l.Store != "":
		return l.Store == spdkdrive.StoreName(serial)
	}
	return l.DiskGUID == identity.DiskGUID(serial) || l.PhysicalVolumeUUID == identity.PhysicalVolumeUUID(serial) || serial == l.adoptedSerial()
}

// adoptedSerial is the serial number that follows from the layout alone.
func (l Layout) adoptedSerial() string {
	return identity.DiskSerial(cmp.Or(l.DiskGUID, l.PhysicalVolumeUUID))
}
