package prepare

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"

	"github.com/distort-io/distort/e2e/internal/lab/prepare/cache"
)

// PostgresPrograms is the folder of the programs in the artifact of StepPostgres, whose top has their libraries.
const PostgresPrograms = "usr/lib/postgresql/15/bin"

// postgresStep unpacks Debian's PostgreSQL. Installing it would start a server on the host.
func postgresStep() Step {
	return Step{
		Name: StepPostgres, Summary: "Debian's PostgreSQL", Lane: LaneDebian,
		Key: func(context.Context, *Workshop) (string, error) {
			return cache.NewKey("postgres 1").String("release", release).Sum()
		},
		Build: buildPostgres,
	}
}

func buildPostgres(ctx context.Context, w *Workshop, dir string) error {
	work := filepath.Join(dir, "work")
	defer os.RemoveAll(work)
	if err := unpackWithDepends(ctx, w, work, release, "postgresql-15"); err != nil {
		return err
	}
	var libraries []string
	for _, program := range []string{"postgres", "psql"} {
		needed, err := librariesOf(ctx, w, work, "/lib64/ld-linux-x86-64.so.2", filepath.Join(work, PostgresPrograms, program))
		if libraries = append(libraries, needed...); err != nil {
			return err
		}
	}
	slices.Sort(libraries)
	err := errors.Join(copyPrograms(slices.Compact(libraries), dir), os.RemoveAll(filepath.Join(work, PostgresPrograms, "../lib/bitcode")))
	for _, folder := range []string{"usr/lib/postgresql", "usr/share/postgresql"} {
		err = errors.Join(err, os.MkdirAll(filepath.Join(dir, filepath.Dir(folder)), 0o755), os.Rename(filepath.Join(work, folder), filepath.Join(dir, folder)))
	}
	return err
}
