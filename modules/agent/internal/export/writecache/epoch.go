package writecache

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/distort-io/distort/modules/agent/internal/host/durable"
)

// Epoch is a series of boots between which no cache was lost. It is kept in a file of the node.
type Epoch struct {
	// ID is the boot ID of the first of them.
	ID string `json:"id"`
	// Boot is the ID of the latest.
	Boot string `json:"boot"`
	// Flushed: that boot has stopped serving and flushed all caches.
	Flushed bool `json:"flushed"`

	path string
}

// OpenEpoch continues the epoch in dir, or begins a new one. It must return before any volume is served.
// Without a dir, each boot begins a new one.
func OpenEpoch(dir, boot string) (*Epoch, error) {
	e := &Epoch{ID: boot, Boot: boot}
	if dir == "" {
		return e, nil
	}
	e.path = filepath.Join(dir, "epoch.json")
	text, err := os.ReadFile(e.path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	var last Epoch
	if json.Unmarshal(text, &last) == nil && last.ID != "" && (last.Boot == boot || last.Flushed) {
		e.ID = last.ID
	}
	return e, e.save()
}

// MarkFlushed lets the next boot continue the epoch.
func (e *Epoch) MarkFlushed() error {
	flushed := *e
	flushed.Flushed = true
	return flushed.save()
}

func (e *Epoch) save() error {
	if e.path == "" {
		return errors.New("the agent has no --state-dir")
	}
	text, err := json.Marshal(e)
	if err == nil {
		err = durable.WriteFile(e.path, text)
	}
	if err != nil {
		return fmt.Errorf("save the epoch of the write caches: %w", err)
	}
	return nil
}
