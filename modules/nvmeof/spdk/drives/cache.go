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
	enabled := func() (bool, error) {
		// A drive without a cache refuses the question.
		answer, err := wire.Send(ctx, d.client, name, wire.Command{Opcode: getFeatures, CDW10: volatileWriteCache})
		return answer.Status == 0 && answer.Result&1 != 0, err
	}
	if on, err := enabled(); err != nil || !on {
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
	on, err := enabled()
	if on {
		return ErrWriteCacheOn
	}
	return err
}
