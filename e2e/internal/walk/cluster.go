package walk

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/await"
	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Volume is what the reference model knows of a volume.
type Volume struct {
	// Name is that of its claim. Cluster.RequestVolume sets the name in Handle, and AwaitVolume the rest.
	Name   string
	Handle handle.Handle
	// Node runs its pod; empty if it has none.
	Node string
	Content
	// limits are what that node must be told.
	limits v1alpha1.IOLimits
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
}

// Controller is a program that the walk restarts. Its value is the name of its component in the chart.
type Controller string

// The controllers. The sidecars stop and start with the CSI controller.
const (
	Manager       Controller = "manager"
	CSIController Controller = "csi-controller"
)

// Cluster is what users, Kubernetes and pods do. Its methods end the test at a failure.
//
// A method whose name begins with Request changes a claim, and does not depend on the manager or on the end of a copy.
// Except for RequestVolume, it returns when the sidecar is at work. All other methods wait for their result.
type Cluster interface {
	Client() client.Client
	Eventually(ctx context.Context, what string, check await.Check) error
	// Plugin runs kubectl distort.
	Plugin(args ...string) (string, error)

	RequestVolume(*Volume, Request)
	// AwaitVolume expects an error with the refusal in it, unless that is empty. It deletes a claim that is refused.
	AwaitVolume(v *Volume, refusal string)
	// DeletePendingClaim does not wait for the provisioner. Provisioning reports whether that still lacks a final answer.
	DeletePendingClaim(*Volume)
	Provisioning(*Volume) bool
	RequestSize(v *Volume, mib int64)
	// AwaitSize reports false if the drive has no capacity behind a partition.
	AwaitSize(v *Volume, mib int64) bool
	// RequestAttributes gives the claim a new VolumeAttributesClass.
	RequestAttributes(v *Volume, parameters map[string]string)
	AwaitAttributes(*Volume)
	RequestDeletion(*Volume)
	AwaitDeletion(*Volume)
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
	StopController(Controller)
	StartController(Controller)
	// HoldCopies lets copies begin, and delays their end until ReleaseCopies as far as the cluster can.
	HoldCopies()
	ReleaseCopies()
}
