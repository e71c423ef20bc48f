package nodeshutdown

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
)

const pollInterval = 100 * time.Millisecond

// awaitFile reports whether a file exists, or appears in time. It polls, because a node with
// many pods may have used up root's inotify instances.
func awaitFile(ctx context.Context, path string, timeout time.Duration) (bool, error) {
	if _, err := os.Stat(filepath.Dir(path)); err != nil {
		return false, fmt.Errorf("wait for %s: %w", path, err)
	}
	err := wait.PollUntilContextTimeout(ctx, pollInterval, timeout, true, func(context.Context) (bool, error) {
		_, err := os.Lstat(path)
		if errors.Is(err, fs.ErrNotExist) {
			return false, nil
		}
		return true, err
	})
	if wait.Interrupted(err) {
		return false, nil
	}
	return err == nil, err
}
