package repo

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// UnknownCommit is what Commit returns for sources without a history, such as an archive.
const UnknownCommit = "unknown"

// Commit returns the abbreviated commit of a checkout, followed by "+changes" if tracked files differ from it.
func Commit(ctx context.Context, root string) (string, error) {
	if !hasHistory(root) {
		return UnknownCommit, nil
	}
	describe := exec.CommandContext(ctx, "git", "describe", "--always", "--abbrev=8", "--exclude=*", "--dirty=+changes")
	describe.Dir = root
	out, err := describe.CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("find the commit of %s: %w: %s", root, err, out)
	}
	return strings.TrimSpace(string(out)), nil
}

func hasHistory(root string) bool {
	_, err := os.Stat(filepath.Join(root, ".git"))
	return err == nil
}
