package workload

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"time"
)

const (
	filesPerStep, filesKept = 3, 48
	// stepsPerCheck is how often the database is checked, and space is discarded.
	stepsPerCheck = 5
)

// useFiles does all that frees blocks of a filesystem, in turn, so that trim knows what it discards.
func (v *volume) useFiles(ctx context.Context, done func()) error {
	dir, _ := v.locate("files")
	if err := errors.Join(os.RemoveAll(dir), os.Mkdir(dir, 0o755)); err != nil {
		return err
	}
	path, _ := v.locate("database")
	db, err := startDatabase(ctx, path, withoutLocks)
	if err != nil {
		return err
	}
	if err := db.report(v.out, "recovered", sqlOpen); err != nil {
		return err
	}
	discarded, err := v.open("discarded", 2*chunk)
	if err != nil {
		return err
	}
	return every(4*time.Second, done, func(n int) error {
		if n%stepsPerCheck == 0 {
			if err := errors.Join(db.check(), v.trim(discarded)); err != nil {
				return err
			}
		}
		for i := range filesPerStep {
			if err := v.rotate(dir, n*filesPerStep+i); err != nil {
				return err
			}
		}
		return db.report(v.out, "committed", sqlCommit)
	})
}

// rotate creates the nth small file, and reads and deletes the oldest.
func (v *volume) rotate(dir string, n int) error {
	name := func(n int) string { return filepath.Join(dir, strconv.Itoa(n)) }
	content := func(n int) []byte { return v.content(n, 100+n%7*900) }
	draft := filepath.Join(dir, "draft")
	if err := errors.Join(os.WriteFile(draft, content(n), 0o644), os.Rename(draft, name(n))); err != nil || n < filesKept {
		return err
	}
	oldest, err := os.Open(name(n - filesKept))
	if err != nil {
		return err
	}
	return errors.Join(expectCold(oldest, 0, content(n-filesKept)), oldest.Close(), os.Remove(oldest.Name()))
}
