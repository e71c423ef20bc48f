package lab

import (
	"context"
	"fmt"

	"github.com/distort-io/distort/e2e/internal/lab/guest"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
)

// Unplug presses the button beside a drive: the guest lets it go some seconds
// later, whether it is in use or not.
func (l *Lab) Unplug(name, serial string) error {
	return l.driveCommand(name, serial, "device_del", func(d guest.Drive) any {
		return map[string]string{"id": d.ID}
	})
}

// Plug puts a drive back into its slot, with what was on it.
func (l *Lab) Plug(name, serial string) error {
	return l.driveCommand(name, serial, "device_add", func(d guest.Drive) any { return d })
}

// Warn sets the bit field Critical Warning in the health log of a drive.
func (l *Lab) Warn(name, serial string, bits uint8) error {
	return l.driveCommand(name, serial, "qom-set", func(d guest.Drive) any {
		return map[string]any{"path": "/machine/peripheral/" + d.ID, "property": "smart_critical_warning", "value": bits}
	})
}

// Lend pulls a drive out of its guest and puts it into the spare slot of another. The first guest must
// not boot until TakeBack.
func (l *Lab) Lend(ctx context.Context, name, serial, to string) error {
	if err := l.Unplug(name, serial); err != nil {
		return err
	}
	// The emulator refuses until the guest has let the drive go.
	err := l.Waiter().Eventually(ctx, "guest "+name+" releases drive "+serial, func(context.Context) (string, error) {
		if refusal := l.driveCommand(name, serial, "blockdev-del", func(d guest.Drive) any { return map[string]string{"node-name": d.Medium} }); refusal != nil {
			return fmt.Sprint(refusal), nil
		}
		return "", nil
	})
	if err != nil {
		return err
	}
	return l.insert(name, serial, to)
}

// TakeBack returns a lent drive to its guest, once the other one is off.
func (l *Lab) TakeBack(name, serial string) error { return l.insert(name, serial, name) }

func (l *Lab) insert(owner, serial, into string) error {
	node, err := l.node(owner)
	if err != nil {
		return err
	}
	drive, err := guest.FindDrive(node, serial)
	if err != nil {
		return err
	}
	if into != owner {
		drive.Slot = guest.SpareSlot
	}
	monitor, err := l.monitor(into)
	if err != nil {
		return err
	}
	defer monitor.close()
	if err := monitor.run("blockdev-add", map[string]any{
		"driver": guest.DriveFormat(serial), "node-name": drive.Medium, "cache": map[string]bool{"no-flush": true},
		"file": map[string]string{"driver": "file", "filename": l.DriveFile(owner, serial)},
	}); err != nil {
		return fmt.Errorf("drive %s: %w", serial, err)
	}
	return monitor.run("device_add", drive)
}

// DriveFile returns the host's file behind a drive of a guest.
func (l *Lab) DriveFile(name, serial string) string {
	return guest.In(l.guestDir(name), layout.Node{}, guest.Files{}).DriveFile(serial)
}

func (l *Lab) driveCommand(name, serial, command string, arguments func(guest.Drive) any) error {
	node, err := l.node(name)
	if err != nil {
		return err
	}
	drive, err := guest.FindDrive(node, serial)
	if err != nil {
		return err
	}
	monitor, err := l.monitor(name)
	if err != nil {
		return err
	}
	defer monitor.close()
	if err := monitor.run(command, arguments(drive)); err != nil {
		return fmt.Errorf("drive %s: %w", serial, err)
	}
	return nil
}
