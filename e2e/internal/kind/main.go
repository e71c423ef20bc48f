// Package kind installs DISTORT in a cluster made by kind, and checks as much of it as
// the host's kernel allows.
package kind

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/e2e/internal/command"
	"github.com/distort-io/distort/e2e/internal/lab/preflight"
	"github.com/distort-io/distort/e2e/internal/lab/prepare/cache"
)

const usage = `usage: kind [down]

Creates a kind cluster, installs DISTORT, checks it and deletes the cluster.
"down" only deletes a cluster that was kept.

  KEEP=1           keep the cluster
  KIND_IMAGE=NAME  use this kindest/node image instead of building one
`

// Main executes the command line and returns the exit code of the process.
func Main(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	down := slices.Equal(args, []string{"down"})
	if len(args) > 0 && !down {
		fmt.Fprint(stderr, usage)
		return 2
	}
	switch err := execute(ctx, down, stdout); {
	case err == nil:
		return 0
	case ctx.Err() != nil:
		fmt.Fprintln(stderr, "kind: interrupted:", err)
		return 130
	default:
		fmt.Fprintln(stderr, "kind:", err)
		return 1
	}
}

func execute(ctx context.Context, down bool, out io.Writer) error {
	check := preflight.Kind
	if down {
		check = preflight.Docker
	}
	if err := check(ctx); err != nil {
		return err
	}
	root, err := cache.Dir()
	if err != nil {
		return err
	}
	dir := filepath.Join(root, "kind")
	log, err := lockLog(dir)
	if err != nil {
		return err
	}
	defer log.Close()
	r := runner{
		cluster: newCluster(command.Runner{Log: log}, dir), host: os.DirFS("/"), out: out, begin: time.Now(),
		keep: os.Getenv("KEEP") == "1", image: os.Getenv("KIND_IMAGE"),
	}
	if down {
		return r.down(ctx)
	}
	if err := r.run(ctx); err != nil {
		return fmt.Errorf("%w\nthe output of every command is in %s", err, log.Name())
	}
	return nil
}

// lockLog opens an empty log in dir. Its lock keeps a second command from deleting
// the cluster of the first.
func lockLog(dir string) (*os.File, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	log, err := os.OpenFile(filepath.Join(dir, "commands.log"), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		return nil, err
	}
	if err = unix.Flock(int(log.Fd()), unix.LOCK_EX|unix.LOCK_NB); err != nil {
		err = fmt.Errorf("another command uses the kind cluster in %s; wait for it to end: %w", dir, err)
	} else {
		err = log.Truncate(0)
	}
	if err != nil {
		return nil, errors.Join(err, log.Close())
	}
	return log, nil
}
