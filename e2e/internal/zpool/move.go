package zpool

import (
	"context"
	"fmt"
	"strings"

	"github.com/distort-io/distort/e2e/internal/guestexec"
)

const adopt = `set -e
disk=$(losetup --find --show --partscan "/var/tmp/$1.pool")
zpool import -f -N -o cachefile=none -d "${disk}p1" -- "$1"`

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
