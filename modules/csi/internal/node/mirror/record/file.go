package record

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync/atomic"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/api/handle"
)

// Store has the files of a node, one for each mirror. They mean nothing after a reboot, so they are never synced.
type Store struct {
	Dir string
}

// File holds the state of one mirror. Any goroutine may Load it, but only one at a time may change it.
type File struct {
	store  Store
	volume handle.Handle
	state  atomic.Pointer[State]
}

// File returns the file of a volume that has no state yet.
func (s Store) File(volume handle.Handle) *File { return &File{store: s, volume: volume} }

// Files returns the files that an earlier process has left. It removes those that a crash has cut short.
func (s Store) Files() (map[handle.Handle]*File, error) {
	paths, err := filepath.Glob(filepath.Join(s.Dir, "*.json"))
	if err != nil {
		return nil, err
	}
	files := map[handle.Handle]*File{}
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, fmt.Errorf("read the state of a mirror: %w", err)
		}
		if f, whole := s.parse(text); whole {
			files[f.volume] = f
		} else if err := os.Remove(path); err != nil {
			return nil, fmt.Errorf("remove the damaged state of a mirror: %w", err)
		}
	}
	return files, nil
}

func (s Store) parse(text []byte) (f *File, whole bool) {
	state := &State{}
	if json.Unmarshal(text, state) != nil {
		return nil, false
	}
	volume, err := handle.Parse(state.Volume)
	f = s.File(volume)
	f.state.Store(state)
	return f, err == nil
}

// Load returns the state that was last saved, or nil while nothing is set up. The caller must not modify it.
func (f *File) Load() *State { return f.state.Load() }

// Save replaces the state.
func (f *File) Save(s *State) error {
	text, err := json.Marshal(s)
	if err == nil {
		err = replaceFile(f.pathIn(f.store.Dir), text)
	}
	if err != nil {
		return fmt.Errorf("save the state of mirror %s: %w", f.volume.Name, err)
	}
	f.state.Store(s)
	return nil
}

// Change saves a copy of the state, after modify has changed that copy.
func (f *File) Change(modify func(*State)) error {
	s := f.Load().Clone()
	modify(s)
	return f.Save(s)
}

// Remove removes the state, if there is one.
func (f *File) Remove() error {
	if err := removeFile(f.pathIn(f.store.Dir)); err != nil {
		return fmt.Errorf("remove the state of mirror %s: %w", f.volume.Name, err)
	}
	f.state.Store(nil)
	return nil
}

func (f *File) pathIn(dir string) string { return filepath.Join(dir, f.volume.UID+".json") }

// asideSuffix ends the name under which a file is written before it replaces the last one.
const asideSuffix = ".new"

// replaceFile leaves the old or the new text if the process is killed.
func replaceFile(path string, text []byte) error {
	aside := path + asideSuffix
	err := os.WriteFile(aside, text, 0o600)
	if errors.Is(err, fs.ErrNotExist) {
		err = errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(aside, text, 0o600))
	}
	if err != nil {
		return err
	}
	// ext4 begins to write a file to the disk when a rename replaces another file, but not for an exchange.
	if err := unix.Renameat2(unix.AT_FDCWD, aside, unix.AT_FDCWD, path, unix.RENAME_EXCHANGE); err != nil {
		return os.Rename(aside, path)
	}
	_ = os.Remove(aside) // otherwise the next save overwrites it
	return nil
}

func removeFile(path string) error {
	_ = os.Remove(path + asideSuffix) // a kill may have left it
	if err := os.Remove(path); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
