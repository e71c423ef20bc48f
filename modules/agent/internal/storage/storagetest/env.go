// Package storagetest is the conformance suite of storage.Driver.
package storagetest

import (
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/agent/internal/agenttest"
	"github.com/distort-io/distort/modules/agent/internal/objects/objectstest"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Env is a drive or pool without volumes, of at least 512 MiB and less than 1 TiB.
type Env struct {
	// NewDriver returns the driver of an agent that has just started.
	NewDriver func() storage.Driver
	// NewVolume returns the object of a volume that is placed there.
	NewVolume func(name string, size int64) v1alpha1.Slice
	// Export exports a device, as the reconciler does before it calls a storage.Modifier.
	Export func(v v1alpha1.Slice, d storage.Device) error
	// Remove takes the drive or pool away from the node.
	Remove func()
	// Attributes are some that a storage.Modifier can set.
	Attributes v1alpha1.Attributes
}

// OnNode returns an Env for the driver that the agent registers for such volumes on a fake node.
// cached are in the agent's cache.
func OnNode(t *testing.T, node *agenttest.Node, newVolume func(name string, size int64) v1alpha1.Slice, cached ...client.Object) Env {
	api := objectstest.NewAPI(t, cached...)
	return Env{
		NewVolume: newVolume,
		NewDriver: func() storage.Driver {
			driver, err := node.Boot(t, api).Drivers.For(newVolume("any", capacity.Unit))
			if err != nil {
				t.Fatal(err)
			}
			return driver
		},
		Export: func(v v1alpha1.Slice, d storage.Device) error {
			if err := api.Create(t.Context(), v); err != nil {
				return err
			}
			_, err := node.Boot(t, api).Exporter.Ensure(t.Context(), v, d.Path)
			return err
		},
	}
}

// OnDrive is OnNode for the partitions of the node's drive.
func OnDrive(t *testing.T, node *agenttest.Node) Env {
	e := OnNode(t, node, func(name string, size int64) v1alpha1.Slice { return node.Partition(name, size) }, node.Device())
	e.Remove = func() { node.Pull(true) }
	return e
}
