package quiesce

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/sync/errgroup"
)

// Freezer freezes volumes so that a later process can thaw them. It writes a file before each freeze, and
// removes it after the thaw. The file need not be durable, since no freeze outlasts the kernel.
type Freezer struct {
	Kernel
	Dir string
}

// while keeps a volume frozen during hold.
func (f Freezer) while(t Target, id string, hold func() error) error {
	if t == (Target{}) {
		return hold()
	}
	marker := filepath.Join(f.Dir, id)
	text, err := json.Marshal(t)
	if err := errors.Join(err, os.MkdirAll(f.Dir, 0o700), os.WriteFile(marker, text, 0o600)); err != nil {
		return err
	}
	held, err := f.Freeze(t)
	if err != nil {
		return errors.Join(err, os.Remove(marker))
	}
	err = hold()
	intact, stuck := f.Thaw(t)
	err = errors.Join(err, stuck, held.Close())
	if stuck != nil {
		return err
	} else if !intact {
		err = errors.Join(err, errors.New("a failover or another program has ended the freeze"))
	}
	return errors.Join(err, os.Remove(marker))
}

// Leftovers returns a function that thaws what an earlier process has left frozen. It is called before any freeze.
func (f Freezer) Leftovers() (thaw func() error) {
	markers, err := os.ReadDir(f.Dir)
	return func() error {
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		var all errgroup.Group // each may wait for its storage
		for _, marker := range markers {
			all.Go(func() error { return f.thawLeftover(filepath.Join(f.Dir, marker.Name())) })
		}
		return errors.Join(err, all.Wait())
	}
}

func (f Freezer) thawLeftover(marker string) error {
	var t Target
	text, err := os.ReadFile(marker)
	// Nothing was frozen before its file was whole.
	if err == nil && json.Unmarshal(text, &t) == nil {
		_, err = f.Thaw(t)
	}
	if err != nil {
		return err
	}
	return os.Remove(marker)
}
