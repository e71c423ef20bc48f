package writecache

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"sync"

	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/agent/internal/host/durable"
)

// Epoch says which write caches have outlived the last reboot. It is kept in a file of the node.
type Epoch struct {
	// ID is the first part of the IDs of this boot's caches.
	ID string `json:"id"`
	// Boot is the ID of this boot.
	Boot string `json:"boot"`
	// Flushed was set by version 0.1.0, when it had flushed all caches. The next boot then keeps the ID.
	Flushed bool `json:"flushed"`
	// FlushedCaches has the ID of the cache of each volume that this boot has stopped serving and flushed.
	FlushedCaches map[types.UID]string `json:"flushedCaches,omitempty"`
	// Inherited are the FlushedCaches of the boot before.
	Inherited map[types.UID]inherited `json:"inherited,omitempty"`

	path string
	mu   sync.Mutex
}

// inherited is the ID that a cache keeps for as long as it is on the same disks.
type inherited struct {
	ID string `json:"id"`
	// Disks is empty until they are seen in this boot.
	Disks string `json:"disks,omitempty"`
}

// OpenEpoch reads the epoch in dir, and withdraws its record of flushes. It must return before any volume is served.
// Without a dir, no cache outlives a reboot.
func OpenEpoch(dir, boot string) (*Epoch, error) {
	e := &Epoch{ID: boot, Boot: boot, FlushedCaches: map[types.UID]string{}, Inherited: map[types.UID]inherited{}}
	if dir == "" {
		return e, nil
	}
	e.path = filepath.Join(dir, "epoch.json")
	text, err := os.ReadFile(e.path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	var last Epoch
	switch {
	case json.Unmarshal(text, &last) != nil, last.ID == "":
	case last.Boot == boot, last.Flushed:
		e.ID, e.Inherited = last.ID, last.Inherited
	default:
		for volume, id := range last.FlushedCaches {
			e.Inherited[volume] = inherited{ID: id}
		}
	}
	return e, e.save(durable.WriteFile)
}

// cacheID returns that of a volume on these disks, which are empty if they are not known.
func (e *Epoch) cacheID(volume types.UID, disks string) string {
	e.mu.Lock()
	defer e.mu.Unlock()
	old, found := e.Inherited[volume]
	if found && disks != "" && disks != old.Disks {
		if found = old.Disks == ""; found {
			e.Inherited[volume] = inherited{old.ID, disks}
		} else {
			delete(e.Inherited, volume)
		}
		// This is only for the next agent of this boot. A full system disk must not keep volumes from being served.
		_ = e.save(replaceFile)
	}
	if found {
		return old.ID
	}
	return e.ID + "/" + e.Boot + "/" + disks
}

// MarkFlushed lets the caches of these volumes keep their IDs in the next boot.
func (e *Epoch) MarkFlushed(caches map[types.UID]string) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	maps.Copy(e.FlushedCaches, caches)
	return e.save(durable.WriteFile)
}

func (e *Epoch) save(write func(path string, text []byte) error) error {
	if e.path == "" {
		return errors.New("the agent has no --state-dir")
	}
	text, err := json.Marshal(e)
	if err == nil {
		err = write(e.path, text)
	}
	if err != nil {
		return fmt.Errorf("save the epoch of the write caches: %w", err)
	}
	return nil
}

func replaceFile(path string, text []byte) error {
	if err := os.WriteFile(path+".new", text, 0o600); err != nil {
		return err
	}
	return os.Rename(path+".new", path)
}
