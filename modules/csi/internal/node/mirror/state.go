package mirror

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/csi/internal/node/initiator"
)

// state is what the devices of a mirror should be.
type state struct {
	Volume string `json:"volume"`
	// Holder is the ID by which this node holds it. Without Published it has no devices but the legs.
	Holder    string           `json:"holder"`
	Published bool             `json:"published,omitempty"`
	Params    initiator.Params `json:"params"`
	// Top is the name of the device that pods use.
	Top        string `json:"top"`
	Generation int    `json:"generation"`
	Size       int64  `json:"size"`
	MinCurrent int    `json:"minCurrent"`
	// Front is the device that pods had before the mirror was put under it, if any.
	Front string `json:"front,omitempty"`
	// Complete: no replica is missing, so changes need no log.
	Complete bool `json:"complete,omitempty"`
	// Aborted: this generation began with the end of a rebuild, whose tracker may hold writes.
	Aborted bool `json:"aborted,omitempty"`
	// Members are the legs of the current replicas. There are none until the mirror is open.
	Members []Leg `json:"members,omitempty"`
	// Dropped were members. The I/O that waits for them goes to the tracker.
	Dropped []Leg `json:"dropped,omitempty"`
	// Unused never were members, or are not yet. Their I/O fails.
	Unused []Leg `json:"unused,omitempty"`
	// Covered are the replicas that lack only what this generation's log has, provided that they still have
	// this write cache. The key is their UID.
	Covered map[string]string `json:"covered,omitempty"`
	Joining *joining          `json:"joining,omitempty"`
}

// joining is the replica that is being rebuilt.
type joining struct {
	Leg
	// Compared is the offset below which it lacks only what the log has.
	Compared int64 `json:"compared"`
	// Copying: it is a leg of the tracker, and the kernel copies what the log has.
	Copying bool `json:"copying,omitempty"`
}

func (s *state) open() bool { return s != nil && len(s.Members) > 0 }

// serves reports whether writes may be acknowledged. Otherwise no log is needed to rebuild a replica.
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
	c.Members, c.Dropped, c.Unused, c.Covered = slices.Clone(s.Members), slices.Clone(s.Dropped), slices.Clone(s.Unused), maps.Clone(s.Covered)
	if s.Joining != nil {
		c.Joining = new(*s.Joining)
	}
	return &c
}

func (v *volume) file() string { return filepath.Join(v.Dir, v.UID+".json") }

// save replaces the state; nil removes it. The file is not synced, since the devices do not outlive a crash either.
func (v *volume) save(s *state) (err error) {
	if s == nil {
		if err = os.Remove(v.file()); errors.Is(err, fs.ErrNotExist) {
			err = nil
		}
	} else {
		err = write(v.file(), s)
	}
	if err != nil {
		return fmt.Errorf("save the state of mirror %s: %w", v.Name, err)
	}
	v.state.Store(s)
	return nil
}

func write(path string, s *state) error {
	text, err := json.Marshal(s)
	if err == nil {
		err = os.MkdirAll(filepath.Dir(path), 0o700)
	}
	if err == nil {
		err = os.WriteFile(path+".new", text, 0o600)
	}
	if err != nil {
		return err
	}
	return os.Rename(path+".new", path)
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
			m.volume(h).state.Store(s)
		} else if err := os.Remove(path); err != nil { // a crash has cut it short
			return fmt.Errorf("remove the damaged state of a mirror: %w", err)
		}
	}
	return err
}
