// Package guestspec is what the lab tells a guest to be. The host writes it
// into the guest's initial RAM file system; the guest's first process reads it
// and does what it says, in the order of the fields.
package guestspec

import (
	"encoding/json"
	"fmt"
)

// Places that host and guest agree on.
const (
	// Path of the spec in the initial RAM file system.
	Path = "/lab/spec.json"
	// ModuleList names the modules to insert there, one file name a line, and
	// ModuleDir holds them.
	ModuleList = "/lab/modules.order"
	ModuleDir  = "/lab/modules"
	// RunDir is where the guest keeps its program once the real root is mounted.
	RunDir = "/run/lab"
	// Program is that program. By these arguments it serves commands as a unit of systemd, takes a guest
	// of the fast lab down, starts a container, and is the fast lab's node that is not emulated.
	Program   = RunDir + "/labguest"
	Serve     = "serve"
	Shutdown  = "shutdown"
	Container = "container"
	Host      = "host"
	// SearchPath is the PATH of the commands that a guest runs.
	SearchPath = "/opt/lab/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
	// ImagesDir is where a node of the fast lab sees the layers of images.
	ImagesDir = "/opt/images"
	// NoLogin exists while a host goes down (systemd-user-sessions.service(8)).
	NoLogin = "/run/nologin"
	// ExecPort is the TCP port of the command server (package guestexec).
	ExecPort = 2324
)

// Spec describes one guest.
type Spec struct {
	// Name is the host name.
	Name string `json:"name"`
	// Root is the serial of the virtio disk with the root file system.
	Root string `json:"root"`
	// Mounts are further virtio disks.
	Mounts []Mount `json:"mounts,omitempty"`
	// Binds mount directories of those disks where programs look for them.
	Binds []Bind `json:"binds,omitempty"`
	// Files are written before anything is started.
	Files []File `json:"files,omitempty"`
	// Systemd makes systemd the first process at this point. Such a guest has no Modules and no Services.
	Systemd bool `json:"systemd,omitempty"`
	// Modules are loaded with what they depend on.
	Modules []string `json:"modules,omitempty"`
	// Setup are commands run one after the other.
	Setup [][]string `json:"setup,omitempty"`
	// Services are kept running from then on.
	Services []Service `json:"services,omitempty"`
}

// Mount is an ext4 file system on a virtio disk.
type Mount struct {
	Serial   string `json:"serial"`
	Target   string `json:"target"`
	ReadOnly bool   `json:"readOnly,omitempty"`
}

// Bind makes Source visible at Target.
type Bind struct {
	Source string `json:"source"`
	Target string `json:"target"`
}

// File is a file with its content.
type File struct {
	Path    string `json:"path"`
	Mode    uint32 `json:"mode"`
	Content string `json:"content"`
}

// Service is a program that is started again when it ends. Its output goes to
// /var/log/<name>.log.
type Service struct {
	Name string   `json:"name"`
	Args []string `json:"args"`
	// After names a file that must exist before the start.
	After string `json:"after,omitempty"`
}

// Marshal encodes a spec.
func (s Spec) Marshal() ([]byte, error) { return json.Marshal(s) }

// Unmarshal decodes a spec.
func Unmarshal(data []byte) (Spec, error) {
	var spec Spec
	if err := json.Unmarshal(data, &spec); err != nil {
		return Spec{}, fmt.Errorf("read guest spec: %w", err)
	}
	return spec, nil
}

// LogPath returns where the output of a service goes.
func LogPath(service string) string { return "/var/log/" + service + ".log" }

// KernelIsUp is the first thing that the first process says on the console.
const KernelIsUp = "kernel is up"
