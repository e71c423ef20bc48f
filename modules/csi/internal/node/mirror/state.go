package mirror

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
)

// state is what the devices of a mirror should be.
type state struct {
	Volume string `json:"volume"`
	// Holder is the ID by which this node holds it. Without Published it has no devices but the legs.
	Holder    string           `json:"holder"`
	Published bool             `json:"published,omitempty"`
	Params    initiator.Params `json:"params"`
	// Top is the name of the device that pods use, unless there is a Front. It begins the names of the mirrors.
	Top        string `json:"top"`
	Generation int    `json:"generation"`
	Size       int64  `json:"size"`
	MinCurrent int    `json:"minCurrent"`
	// Front is the device that pods had before the mirror was put under it, if any. It serves as the top device.
	Front string `json:"front,omitempty"`
	// Complete: no replica is missing.
	Complete bool `json:"complete,omitempty"`
	// Checkpointed is the generation of the last checkpoint.
	Checkpointed int `json:"checkpointed,omitempty"`
	// Judged are the mirrors that have diverged, and whose legs that may be behind are given up.
	Judged []string `json:"judged,omitempty"`
	// Members are the legs of the current replicas. There are none until the mirror is open.
	Members []Leg `json:"members,omitempty"`
	// Dropped were legs of a mirror. The I/O that waits for them goes to the members.
	Dropped []Leg `json:"dropped,omitempty"`
	// Unused never were members, or are not yet. Their I/O fails.
	Unused []Leg `json:"unused,omitempty"`
	// Absent are the former legs since whose loss all writes were counted. The key is their UID.
	Absent map[string]absence `json:"absent,omitempty"`
	// Intact are the UIDs of the replicas that were missing when the volume was opened, and equal to the members.
	// They still are for as long as there is no top device.
	Intact  []string `json:"intact,omitempty"`
	Joining *joining `json:"joining,omitempty"`
}

// absence is how a replica was when it was given up. If it was healthy and still has that write cache,
// it lacks only what was written since.
type absence struct {
	WriteCache string           `json:"writeCache,omitempty"`
	Health     devmapper.Health `json:"health,omitempty"`
	// Flushed: its write cache was empty, so it does not matter which one it has now.
	Flushed bool `json:"flushed,omitempty"`
	// Rebuilt is set for one that was no member yet. It also lacks what its rebuild had not copied.
	Rebuilt *progress `json:"rebuilt,omitempty"`
}

// joining is the replica that is being rebuilt.
type joining struct {
	Leg
	// Connected: it has a queue, and gets all writes of the pods.
	Connected bool     `json:"connected,omitempty"`
	Progress  progress `json:"progress"`
	// Baseline is nil if the checkpoint does not help, or if Absent says more.
	Baseline *baseline `json:"baseline,omitempty"`
	// CopiedByKernel was set by version 0.1.0. Such a rebuild is ended, and begins again.
	CopiedByKernel bool `json:"copying,omitempty"`
}

// progress is how far a rebuild need not be repeated.
type progress struct {
	// Offset is the one below which the replica is equal to the members, except in Unreadable.
	Offset int64 `json:"offset"`
	// Unreadable is what no member could read, in ascending order.
	Unreadable []v1alpha1.ByteRange `json:"unreadable,omitempty"`
}

// covers reports whether the whole chunk around an offset was copied.
func (p *progress) covers(offset int64) bool {
	from := offset / chunkSize * chunkSize
	return offset < p.Offset && !slices.ContainsFunc(p.Unreadable, func(r v1alpha1.ByteRange) bool {
		return r.Offset < from+chunkSize && from < r.Offset+r.Length
	})
}

// top names the device that pods use.
func (s *state) top() string { return cmp.Or(s.Front, s.Top) }

// joined reports whether the replica that is being rebuilt is a leg of the mirror.
func (s *state) joined() bool { return s.Joining != nil && s.Joining.Connected && s.serves() }

// active are the legs that get the writes of the pods, in the mirror's order.
func (s *state) active() []Leg {
	if s.joined() {
		return append([]Leg{s.Joining.Leg}, s.Members...)
	}
	return s.Members
}

// endJoin gives up the leg of the replica that is being rebuilt.
func (s *state) endJoin() {
	if s.joined() {
		s.Generation, s.Dropped = s.Generation+1, append(s.Dropped, s.Joining.Leg)
	} else if s.Joining != nil {
		s.Unused = append(s.Unused, s.Joining.Leg)
	}
	s.Joining = nil
}

// failingOver reports whether a leg that was given up is still connected.
func (s *state) failingOver() bool {
	return slices.ContainsFunc(s.Dropped, func(leg Leg) bool { return !leg.Disconnected })
}

func (s *state) open() bool { return s != nil && len(s.Members) > 0 }

// serves reports whether writes may be acknowledged.
func (s *state) serves() bool { return s.Published && len(s.Members) >= s.MinCurrent }

func (s *state) legs() []Leg {
	all := slices.Concat(s.Members, s.Dropped, s.Unused)
	if s.Joining != nil {
		all = append(all, s.Joining.Leg)
	}
	return all
}

func (s *state) clone() *state {
	c := *s
	c.Members, c.Dropped, c.Unused, c.Absent = slices.Clone(s.Members), slices.Clone(s.Dropped), slices.Clone(s.Unused), maps.Clone(s.Absent)
	if s.Joining != nil {
		c.Joining = new(*s.Joining)
	}
	return &c
}

func (v *volume) file() string { return filepath.Join(v.Dir, v.UID+".json") }

// asideSuffix ends the name under which a state is written before it replaces the last one.
const asideSuffix = ".new"

// save replaces the state; nil removes it. The file is not synced, since the devices do not outlive a crash either.
func (v *volume) save(s *state) (err error) {
	if s == nil {
		_ = os.Remove(v.file() + asideSuffix) // a kill may have left it
		if err = os.Remove(v.file()); errors.Is(err, fs.ErrNotExist) {
			err = nil
		}
	} else {
		err = writeState(v.file(), s)
	}
	if err != nil {
		return fmt.Errorf("save the state of mirror %s: %w", v.Name, err)
	}
	v.state.Store(s)
	return nil
}

func writeState(path string, s *state) error {
	text, err := json.Marshal(s)
	if err != nil {
		return err
	}
	aside := path + asideSuffix
	if err = os.WriteFile(aside, text, 0o600); errors.Is(err, fs.ErrNotExist) {
		err = errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(aside, text, 0o600))
	}
	if err != nil {
		return err
	}
	// ext4 begins to write a file to the disk when a rename replaces another, but not for an exchange.
	if unix.Renameat2(unix.AT_FDCWD, aside, unix.AT_FDCWD, path, unix.RENAME_EXCHANGE) != nil {
		return os.Rename(aside, path)
	}
	_ = os.Remove(aside) // or the next save overwrites it
	return nil
}

// change saves what do makes of a copy of the state.
func (v *volume) change(do func(*state)) error {
	s := v.state.Load().clone()
	do(s)
	return v.save(s)
}

func (m *Mirrors) loadStates() error {
	paths, err := filepath.Glob(filepath.Join(m.Dir, "*.json"))
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			return fmt.Errorf("read the state of a mirror: %w", err)
		}
		s := &state{}
		var h handle.Handle
		if err = json.Unmarshal(text, s); err == nil {
			h, err = handle.Parse(s.Volume)
		}
		if err == nil {
			v := m.volume(h)
			v.loaded = true
			v.state.Store(s)
		} else if err := os.Remove(path); err != nil { // a crash has cut it short
			return fmt.Errorf("remove the damaged state of a mirror: %w", err)
		}
	}
	return err
}
