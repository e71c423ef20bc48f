// Package lab starts, finds and stops a whole lab: network, control plane and
// guests. What runs is found again by its identity and by its network
// namespace, so that a lab whose starter was killed can be inspected and
// cleaned up.
package lab

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/e2e/internal/lab/guest"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/lab/process"
)

// stateFile is the record in the lab's directory.
const stateFile = "lab.json"

// ErrNotUp says that no lab is running.
var ErrNotUp = errors.New("no lab is up")

// State is what is recorded of a running lab.
type State struct {
	// Created is when it was started.
	Created time.Time `json:"created"`
	// Artifacts are what it was started from, by preparation step.
	Artifacts map[string]string `json:"artifacts"`
	// Fast is set if the guests have no kubelet and the controllers run on the host.
	Fast bool `json:"fast,omitempty"`
	// Program is the one that started the lab.
	Program string `json:"program"`
	// StorageNodes is how many guests have drives.
	StorageNodes int `json:"storageNodes"`
	// Accelerator runs the guests' processors.
	Accelerator guest.Accelerator `json:"accelerator"`
	// ChartSet and ChartValues are what commands have added to e2e/values.yaml, as
	// install.Chart has them.
	ChartSet    []string `json:"chartSet,omitempty"`
	ChartValues []string `json:"chartValues,omitempty"`
	// Processes by name: components of the control plane, guests, the relay.
	Processes map[string]process.Identity `json:"processes"`
	// Ready is set when the cluster was up as a whole.
	Ready bool `json:"ready"`
}

// record is a State that is saved whenever it changes.
type record struct {
	path string
	// state is as it was when the record was opened.
	state State
}

// change applies a change to the saved state. Several records, also of other processes, may do so at once.
func (r *record) change(change func(*State)) error {
	dir, err := os.Open(filepath.Dir(r.path))
	if err != nil {
		return fmt.Errorf("record the lab's state: %w", err)
	}
	defer dir.Close() // which unlocks
	if err := unix.Flock(int(dir.Fd()), unix.LOCK_EX); err != nil {
		return fmt.Errorf("lock the lab's state: %w", err)
	}
	state, err := readState(r.path)
	if err != nil {
		return err
	}
	change(&state)
	return r.save(state)
}

func (r *record) save(state State) error {
	data, err := json.MarshalIndent(state, "", "  ")
	if err != nil {
		return fmt.Errorf("record the lab's state: %w", err)
	}
	temp := r.path + ".new"
	if err := os.WriteFile(temp, append(data, '\n'), 0o600); err != nil {
		return fmt.Errorf("record the lab's state: %w", err)
	}
	if err := os.Rename(temp, r.path); err != nil {
		return fmt.Errorf("record the lab's state: %w", err)
	}
	return nil
}

// started records a process.
func (r *record) started(name string, id process.Identity) error {
	return r.change(func(s *State) { s.Processes[name] = id })
}

// State reads the record of the lab.
func (l *Lab) State() (State, error) { return readState(filepath.Join(l.dir, stateFile)) }

func readState(path string) (State, error) {
	data, err := os.ReadFile(path)
	if errors.Is(err, os.ErrNotExist) {
		return State{}, ErrNotUp
	}
	if err != nil {
		return State{}, fmt.Errorf("read the lab's state: %w", err)
	}
	var state State
	if err := json.Unmarshal(data, &state); err != nil {
		return State{}, fmt.Errorf("read the lab's state: %w", err)
	}
	return state, nil
}

// Nodes returns the guests of the running lab; without one, those that every lab has.
func (l *Lab) Nodes() []layout.Node {
	state, err := l.State()
	if err != nil {
		return layout.Nodes()
	}
	return layout.WithStorageNodes(state.StorageNodes)
}

func (l *Lab) node(name string) (layout.Node, error) { return layout.FindIn(l.Nodes(), name) }

// open returns the record of the running lab, to change it.
func (l *Lab) open() (*record, error) {
	state, err := l.State()
	if err != nil {
		return nil, err
	}
	return &record{path: filepath.Join(l.dir, stateFile), state: state}, nil
}
