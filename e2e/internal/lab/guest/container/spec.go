// Package container starts the containers of the fast lab: a process with its own mounts, PIDs
// and user, on the layers of an image. It sets no cgroup, capability or seccomp limit, which
// is why it is much cheaper than containerd and runc on an emulated processor.
package container

import "github.com/distort-io/distort/e2e/internal/lab/guest/guestspec"

// Spec describes a container. Sources and layers are paths of the node.
type Spec struct {
	// Layers make up the root, the topmost first.
	Layers       []string `json:"layers"`
	ReadOnlyRoot bool     `json:"readOnlyRoot,omitempty"`
	// Files are written into the root.
	Files  []guestspec.File `json:"files,omitempty"`
	Mounts []Mount          `json:"mounts,omitempty"`
	// Devices are block devices.
	Devices []Mount `json:"devices,omitempty"`

	Hostname string   `json:"hostname"`
	Args     []string `json:"args"`
	Env      []string `json:"env"`
	User     int      `json:"user,omitempty"`
	Group    int      `json:"group,omitempty"`
	// Groups are supplementary.
	Groups []int `json:"groups,omitempty"`
}

// Mount makes a file or a directory of the node visible in the container.
type Mount struct {
	Source   string `json:"source"`
	Target   string `json:"target"`
	ReadOnly bool   `json:"readOnly,omitempty"`
	// Shared passes later mounts on in both directions.
	Shared bool `json:"shared,omitempty"`
	// Create is the mode with which a missing source is made, as a directory. With 0 it must exist.
	Create uint32 `json:"create,omitempty"`
}

// Started is the line that Run prints before it executes the program, with the PID that
// the node sees.
const Started = "started %d\n"

// Command starts a container and lasts as long as that. It takes the Spec as JSON on its input.
// Its standard output is all that the program prints. Its standard error has Started, or an error.
// network is the file of a network namespace, or empty for the node's.
func Command(hostPID bool, network string) []string {
	var args []string
	if network != "" {
		args = []string{"nsenter", "--net=" + network}
	}
	args = append(args, "unshare", "--mount", "--propagation=unchanged", "--uts", "--ipc")
	if !hostPID {
		args = append(args, "--pid", "--fork")
	}
	return append(args, guestspec.Program, guestspec.Container)
}
