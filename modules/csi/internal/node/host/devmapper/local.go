package devmapper

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
)

// Offer is a device that another program has created for Table.Local.
type Offer struct {
	UUID   string
	Number blockdev.Number
	// Size is in bytes.
	Size int64
}

// ErrWithdrawn means that an Offer does not stand any more.
var ErrWithdrawn = errors.New("the local device was withdrawn")

// Offered implements Mapper.
func (l *Linux) Offered(uuid string) (Offer, error) {
	var header unix.DmIoctl
	copy(header.Uuid[:len(header.Uuid)-1], uuid)
	status, _, err := l.ioctl(unix.DM_DEV_STATUS, "", header, nil)
	if errors.Is(err, unix.ENXIO) {
		return Offer{}, nil
	} else if err != nil {
		return Offer{}, fmt.Errorf("look for the device %s: %w", uuid, err)
	}
	if status.Flags&unix.DM_ACTIVE_PRESENT_FLAG == 0 || status.Flags&unix.DM_DEFERRED_REMOVE != 0 {
		return Offer{}, nil
	}
	number := blockdev.Number{Major: unix.Major(status.Dev), Minor: unix.Minor(status.Dev)}
	text, err := blockdev.ReadAttribute(filepath.Join(l.Sys, "dev", "block", number.String(), "size"))
	if errors.Is(err, fs.ErrNotExist) {
		return Offer{}, nil
	} else if err != nil {
		return Offer{}, err
	}
	sectors, err := strconv.ParseInt(strings.TrimSpace(text), 10, 64)
	return Offer{UUID: uuid, Number: number, Size: sectors * sectorSize}, err
}

// Pin implements Mapper.
func (l *Linux) Pin(o Offer, use func() error) error {
	held, err := os.Open(filepath.Join(l.Dev, fmt.Sprint("dm-", o.Number.Minor)))
	if err != nil {
		return errors.Join(ErrWithdrawn, err)
	}
	defer held.Close()
	now, err := l.Offered(o.UUID)
	if err != nil || now.Number != o.Number {
		return errors.Join(ErrWithdrawn, err)
	}
	return use()
}

// FailLocal implements Mapper.
func (l *Linux) FailLocal(d Device) error {
	if !d.UsesLocal() {
		return nil
	}
	err := l.message(d.Name, "fail_path "+d.Local.String())
	if err == nil {
		return nil
	}
	if now, unread := l.read(d.Name); unread == nil && !now.UsesLocal() {
		return nil // it has got another table meanwhile
	}
	return err
}
