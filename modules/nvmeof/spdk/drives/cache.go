package drives

import (
	"context"
	"errors"
	"fmt"

	"github.com/distort-io/distort/modules/nvmeof/spdk/internal/wire"
)

// ErrWriteCacheOn means that a drive has a volatile write cache and does not switch it off.
var ErrWriteCacheOn = errors.New("the drive keeps its write cache on")

// Opcodes and the feature, from the NVMe base specification.
const (
	flush, setFeatures, getFeatures = 0x00, 0x09, 0x0a
	volatileWriteCache              = 0x06
)

// DisableWriteCache switches the volatile write cache of an attached drive off until its controller is reset,
// and flushes it. A drive without one is a success. Logical volumes pass no flush on to their drive, so
// with the cache on, a power loss takes writes that a host has flushed.
func (d *Drives) DisableWriteCache(ctx context.Context, name string) error {
	if err := d.disableWriteCache(ctx, name); err != nil {
		return fmt.Errorf("switch off the write cache of drive %s: %w", name, err)
	}
	return nil
}

func (d *Drives) disableWriteCache(ctx context.Context, name string) error {
	if on, err := d.writeCacheOn(ctx, name); err != nil || !on {
		return err
	}
	for _, c := range []wire.Command{{Opcode: setFeatures, CDW10: volatileWriteCache}, {IO: true, Opcode: flush, NSID: 1}} {
		switch answer, err := wire.Send(ctx, d.client, name, c); {
		case err != nil:
			return err
		case answer.Status != 0:
			return fmt.Errorf("%w: command %#x ended with status %#x", ErrWriteCacheOn, c.Opcode, answer.Status)
		}
	}
	on, err := d.writeCacheOn(ctx, name)
	if on {
		return ErrWriteCacheOn
	}
	return err
}

// writeCacheOn takes a cache for switched on if the drive has one and does not report its setting.
func (d *Drives) writeCacheOn(ctx context.Context, name string) (bool, error) {
	setting, err := wire.Send(ctx, d.client, name, wire.Command{Opcode: getFeatures, CDW10: volatileWriteCache})
	if err != nil {
		return false, err
	}
	if setting.Status == 0 {
		return setting.Result&1 != 0, nil
	}
	// A drive without a cache refuses the question too. The field VWC of Identify Controller tells them apart.
	const identify, controller, size, vwcAt = 0x06, 0x01, 4096, 525
	identity, err := wire.Send(ctx, d.client, name, wire.Command{Opcode: identify, CDW10: controller, DataBytes: size})
	if err != nil {
		return false, err
	}
	if identity.Status != 0 || len(identity.Data) != size {
		return false, fmt.Errorf("identify the controller: status %#x and %d bytes", identity.Status, len(identity.Data))
	}
	return identity.Data[vwcAt]&1 != 0, nil
}

// Flush makes the writes durable that namespace 1 of an attached drive has acknowledged.
func (d *Drives) Flush(ctx context.Context, name string) error {
	answer, err := wire.Send(ctx, d.client, name, wire.Command{IO: true, Opcode: flush, NSID: 1})
	if err != nil {
		return fmt.Errorf("flush drive %s: %w", name, err)
	}
	if answer.Status != 0 {
		return fmt.Errorf("flush drive %s: status %#x", name, answer.Status)
	}
	return nil
}
