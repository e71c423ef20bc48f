package zpool

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/distort-io/distort/e2e/internal/lab/guest/guestexec"
)

// When losetup closes the disk, udev may have the kernel scan it again, which removes the partition for a moment.
// It does not while somebody holds a lock on the disk, and the lock waits for a scan that has begun.
const adopt = `set -e
disk=$(losetup --find --show --partscan "/var/tmp/$1.pool")
flock --shared "$disk" zpool import -f -N -o cachefile=none -d "${disk}p1" -- "$1"`

// Import imports a pool whose disk the guest has, whoever had it last.
func Import(ctx context.Context, guest *guestexec.Client, name string) error {
	if _, err := guest.Output(ctx, "sh", "-c", adopt, "sh", name); err != nil {
		return fmt.Errorf("import pool %s: %w", name, err)
	}
	return nil
}

// Carry gives another guest a copy of the disk of a pool that is not imported.
func Carry(ctx context.Context, from, to *guestexec.Client, name string) error {
	archive, err := from.Output(ctx, "tar", "-C", "/var/tmp", "--sparse", "-c", name+".pool")
	if err == nil {
		_, err = to.Pipe(ctx, strings.NewReader(archive), "tar", "-C", "/var/tmp", "-x")
	}
	if err != nil {
		return fmt.Errorf("carry the disk of pool %s: %w", name, err)
	}
	return nil
}

// HasDisk reports whether the guest has the disk of a pool, imported or not.
func HasDisk(ctx context.Context, guest *guestexec.Client, name string) (bool, error) {
	found, err := guest.Output(ctx, "find", "/var/tmp", "-maxdepth", "1", "-name", name+".pool")
	return found != "", err
}

// Ensure returns the GUID of the guest's pool of that name. It imports the pool and mounts
// its datasets after a boot, and creates it when the guest has none.
func Ensure(ctx context.Context, guest *guestexec.Client, name, size string) (guid string, err error) {
	has, err := HasDisk(ctx, guest, name)
	if err != nil {
		return "", err
	}
	if !has {
		return Create(ctx, guest, name, size)
	}
	imported, err := guest.Output(ctx, "zpool", "list", "-H", "-o", "name")
	if err != nil {
		return "", err
	}
	if !slices.Contains(strings.Fields(imported), name) {
		if err := Import(ctx, guest, name); err != nil {
			return "", err
		}
		if _, err := guest.Output(ctx, "zfs", "mount", "-a"); err != nil {
			return "", err
		}
	}
	out, err := guest.Output(ctx, "zpool", "list", "-Hp", "-o", "guid", "--", name)
	return strings.TrimSpace(out), err
}
