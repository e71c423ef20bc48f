package kind

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

const driveBytes = 4 << 30

func (c cluster) driveFile() string { return filepath.Join(c.dir, "drive.img") }

// attachDrive creates a loop device over a sparse file and returns its path.
func (c cluster) attachDrive(ctx context.Context) (string, error) {
	if err := errors.Join(os.WriteFile(c.driveFile(), nil, 0o600), os.Truncate(c.driveFile(), driveBytes)); err != nil {
		return "", fmt.Errorf("create the drive's file: %w", err)
	}
	out, err := c.run.Output(ctx, "losetup", "--find", "--show", "--partscan", c.driveFile())
	if err != nil {
		return "", fmt.Errorf("attach the drive: %w", err)
	}
	return strings.TrimSpace(out), nil
}

// removeDrive detaches the loop devices of the drive's file and deletes the file.
func (c cluster) removeDrive(ctx context.Context) error {
	if _, err := os.Stat(c.driveFile()); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	out, err := c.run.Output(ctx, "losetup", "--noheadings", "--output=NAME", "--associated", c.driveFile())
	if err != nil {
		return fmt.Errorf("find the drive: %w", err)
	}
	for _, device := range strings.Fields(out) {
		if err := c.run.Run(ctx, "losetup", "--detach", device); err != nil {
			return fmt.Errorf("detach the drive: %w", err)
		}
	}
	return os.Remove(c.driveFile())
}
