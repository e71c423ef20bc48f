package images

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
)

const (
	mebibyte = 1 << 20
	// The space that one platform needs in each directory, with a margin.
	outputSpace  = 600 * mebibyte
	basesSpace   = 500 * mebibyte
	compileSpace = 1500 * mebibyte
)

// checkDirectory creates dir, and fails unless it is writable and has the free
// space. setting is what the user changes to choose another directory.
func checkDirectory(dir, setting string, space uint64) error {
	var probe string
	err := os.MkdirAll(dir, 0o755)
	if err == nil {
		probe, err = os.MkdirTemp(dir, ".images-")
	}
	if err != nil {
		return fmt.Errorf("cannot write to %s; name another directory in %s: %w", dir, setting, err)
	}
	defer os.Remove(probe)
	var stat syscall.Statfs_t
	if err := syscall.Statfs(dir, &stat); err != nil {
		return fmt.Errorf("read the free space of %s: %w", dir, err)
	}
	if free := stat.Bavail * uint64(stat.Bsize); free < space {
		return fmt.Errorf("%s has %d MiB free and needs %d MiB; free some space, or name another directory in %s", dir, free/mebibyte, space/mebibyte, setting)
	}
	return nil
}

// checkCompilerSpace checks the directories that the go command writes to.
func checkCompilerSpace(ctx context.Context, platforms uint64) error {
	goCache, err := exec.CommandContext(ctx, "go", "env", "GOCACHE").Output()
	if err != nil {
		return fmt.Errorf("go env GOCACHE: %w", err)
	}
	if err := checkDirectory(strings.TrimSpace(string(goCache)), "GOCACHE", platforms*compileSpace); err != nil {
		return err
	}
	return checkDirectory(os.TempDir(), "TMPDIR", compileSpace)
}
