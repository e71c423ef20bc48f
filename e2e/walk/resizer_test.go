package walk

import (
	"context"
	"maps"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/distort-io/distort/e2e/internal/walk"
)

// This file stands in for external-resizer.

func (c *cluster) RequestSize(v *walk.Volume, mib int64) {
	request := &csi.ControllerExpandVolumeRequest{VolumeId: v.Handle.String(), CapacityRange: &csi.CapacityRange{RequiredBytes: mib << 20}}
	expansion := c.startJob(func(ctx context.Context) error {
		_, err := c.controller.ControllerExpandVolume(ctx, request)
		return err
	})
	c.claims[v.Name].expansion = expansion
	<-expansion.attempted
	c.use(v, grow) // The node expands the filesystem at once, whatever else the volume waits for.
}

func (c *cluster) AwaitSize(v *walk.Volume, _ int64) bool {
	expansion := c.claims[v.Name].expansion
	refused := c.awaitJob(v.Name+" is expanded", expansion, "no capacity")
	expansion.stop()
	c.use(v, grow)
	return !refused
}

// RequestAttributes replaces an earlier request, as a new class does. If the last error of that request was not final,
// external-resizer repeats it until it has a final answer, and only then turns to the new class.
func (c *cluster) RequestAttributes(v *walk.Volume, parameters map[string]string) {
	changed := c.claims[v.Name]
	if changed.modification != nil {
		changed.modification.stop()
	}
	changed.modification = c.startJob(func(ctx context.Context) error {
		if changed.uncertain != nil && !maps.Equal(changed.uncertain, parameters) {
			if err := c.modify(ctx, v, changed, changed.uncertain); err != nil {
				return err
			}
		}
		return c.modify(ctx, v, changed, parameters)
	})
	<-changed.modification.attempted
}

func (c *cluster) modify(ctx context.Context, v *walk.Volume, changed *claim, parameters map[string]string) error {
	_, err := c.controller.ControllerModifyVolume(ctx, &csi.ControllerModifyVolumeRequest{VolumeId: v.Handle.String(), MutableParameters: parameters})
	changed.uncertain = nil
	// Unlike the provisioner, the resizer does not take ResourceExhausted for final.
	if mayGoOn(err) || status.Code(err) == codes.ResourceExhausted {
		changed.uncertain = parameters
	}
	return err
}

func (c *cluster) AwaitAttributes(v *walk.Volume) {
	c.awaitJob(v.Name+" has its attributes", c.claims[v.Name].modification, "")
}
