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
	// Fallback is a directory in memory, or empty. It takes a file while Dir cannot be written, so that a failover
	// does not depend on the node's disk. A file in Fallback is the one that counts.
	Fallback string
}

// dirs returns the directories, with the one that counts last.
func (s Store) dirs() []string {
	if s.Fallback == "" {
		return []string{s.Dir}
	}
	return []string{s.Dir, s.Fallback}
}

// File holds the state of one mirror. Any goroutine may Load it, but only one at a time may change it.
type File struct {
	store  Store
	volume handle.Handle
	state  atomic.Pointer[State]
	// inFallback is true while Store.Fallback has a file of this volume.
	inFallback bool
}

// File returns the file of a volume that has no state yet.
func (s Store) File(volume handle.Handle) *File { return &File{store: s, volume: volume} }

// Files returns the files that an earlier process has left. It removes those that a crash has cut short.
func (s Store) Files() (map[handle.Handle]*File, error) {
	files := map[handle.Handle]*File{}
	for _, dir := range s.dirs() {
		if err := s.readDir(dir, files); err != nil {
			return nil, err
		}
	}
	return files, nil
}

func (s Store) readDir(dir string, files map[handle.Handle]*File) error {
	paths, err := filepath.Glob(filepath.Join(dir, "*.json"))
	if err != nil {
		return err
	}
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			return fmt.Errorf("read the state of a mirror: %w", err)
		}
		if f, whole := s.parse(text); whole {
			f.inFallback = dir == s.Fallback
			files[f.volume] = f
		} else if err := os.Remove(path); err != nil {
			return fmt.Errorf("remove the damaged state of a mirror: %w", err)
		}
	}
	return nil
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
		err = f.write(text)
	}
	if err != nil {
		return fmt.Errorf("save the state of mirror %s: %w", f.volume.Name, err)
	}
	f.state.Store(s)
	return nil
}

// write leaves the last state as the one that counts if it fails, or if the process is killed.
func (f *File) write(text []byte) error {
	err := replaceFile(f.pathIn(f.store.Dir), text)
	if err == nil {
		return f.leaveFallback()
	}
	if f.store.Fallback == "" {
		return err
	}
	if also := replaceFile(f.pathIn(f.store.Fallback), text); also != nil {
		return errors.Join(err, also)
	}
	f.inFallback = true
	_ = removeFile(f.pathIn(f.store.Dir)) // an older version would take that outdated file for the state
	return nil
}

func (f *File) leaveFallback() error {
	if !f.inFallback {
		return nil
	}
	if err := removeFile(f.pathIn(f.store.Fallback)); err != nil {
		return err
	}
	f.inFallback = false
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
	err := removeFile(f.pathIn(f.store.Dir))
	if err == nil {
		err = f.leaveFallback()
	}
	if err != nil {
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
