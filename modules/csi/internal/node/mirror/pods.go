package mirror

import (
	"context"
	"fmt"
	"slices"

	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/host/extents"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/async"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// pods implements resync.Pods and resync.Drainer for a volume that serves.
type pods struct {
	v     *volume
	state *record.State
}

// Files only logs a failure, since the damage itself may be its cause.
func (p pods) Files(ctx context.Context, visit func(extents.Extent)) {
	contents := p.v.node.Contents
	if contents == nil {
		return
	}
	if err := contents.Files(ctx, p.v.handle, visit); err != nil && ctx.Err() == nil {
		p.v.log.Error(err, "not all files with different blocks are known")
	}
}

// AwaitRewrites waits for as long as a virtual machine takes to write a changed page again, unless no pod has written near the offsets.
func (p pods) AwaitRewrites(ctx context.Context, offsets []int64) error {
	counters := p.v.node.devices.Counters(p.state)
	written := func(offset int64) bool { return counters.Area == 0 || counters.At(offset) > 0 }
	if !slices.ContainsFunc(offsets, written) {
		return nil
	}
	return async.Sleep(ctx, 3*p.v.node.Timeout)
}

func (p pods) Settle(ctx context.Context) error {
	if contents := p.v.node.Contents; contents != nil {
		if err := contents.Flush(ctx, p.v.handle); err != nil {
			return fmt.Errorf("flush the volume: %w", err)
		}
	}
	return p.Drain(ctx)
}

func (p pods) Drain(ctx context.Context) error { return p.v.gate.Drain(ctx, p.state) }

func (p pods) DrainAndCount(ctx context.Context) (devmapper.Writes, error) {
	return p.v.gate.DrainAndCount(ctx, p.state)
}

func (p pods) MayHaveDiscarded() bool {
	gateDevice, err := p.v.node.devices.Device(p.state.GateName())
	return err != nil || p.v.node.devices.MayHaveDiscarded(gateDevice)
}
