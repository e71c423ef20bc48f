package walk

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/await"
	"github.com/distort-io/distort/modules/api/handle"
)

// Volume is what the reference model knows of a volume.
type Volume struct {
	// Name is that of its claim. Handle is set by Cluster.Create.
	Name   string
	Handle handle.Handle
	// Node runs its pod; empty if it has none.
	Node string
	Content
}

// Content is what a pod must find in a volume.
type Content struct {
	MiB int64
	// Files are in the order of their names.
	Files []string
}

// Snapshot is what the reference model knows of a snapshot.
type Snapshot struct {
	// Name is that of its VolumeSnapshot. Object is the name in its handle, and is set by Cluster.Snapshot.
	Name, Object string
	backend      string
	Content
}

// Request is a new volume.
type Request struct {
	Parameters map[string]string
	// At most one source is set.
	Snapshot *Snapshot
	Clone    *Volume
	// Refusal is a part of the error that is expected, or empty.
	Refusal string
}

// Cluster is what users, Kubernetes and pods do. Its methods wait for their result, and end the test at a failure.
type Cluster interface {
	Client() client.Client
	Eventually(ctx context.Context, what string, check await.Check) error
	// Plugin runs kubectl distort.
	Plugin(args ...string) (string, error)

	Create(*Volume, Request)
	// Expand reports false if the drive has no room behind a partition.
	Expand(v *Volume, mib int64) bool
	SetReplicas(v *Volume, replicas int)
	Delete(*Volume)
	// Snapshot expects an error with the refusal in it, unless that is empty.
	Snapshot(s *Snapshot, of *Volume, refusal string)
	DeleteSnapshot(*Snapshot)

	// Start runs a pod on the volume's Node, and Stop ends it and detaches the volume.
	Start(*Volume)
	Stop(*Volume)
	// Write creates a file without flushing it. Read reads from the device.
	Write(v *Volume, file string)
	Read(*Volume) Content

	// PowerOff returns when DISTORT has noticed, and PowerOn when the node runs.
	PowerOff(node string)
	PowerOn(node string)
}
