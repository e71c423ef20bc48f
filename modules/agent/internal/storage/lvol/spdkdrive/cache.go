package spdkdrive

import (
	"context"
	"errors"
	"strconv"

	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/nvmeof/spdk/drives"
)

// MakeDurable has an attached drive acknowledge only what is durable. The volumes of a drive that refuses
// are served all the same, and Volatile reports that drive.
func (h *Host) MakeDurable(ctx context.Context, serial string) error {
	err := h.spdk.DisableWriteCache(ctx, controller(serial))
	refused := errors.Is(err, drives.ErrWriteCacheOn)
	if err != nil && !refused {
		return err
	}
	h.mu.Lock()
	refusedBefore := h.volatile[serial]
	h.volatile[serial] = refused
	h.mu.Unlock()
	if refused && !refusedBefore {
		log.FromContext(ctx).Error(err, "a power loss can take writes of this drive's volumes, even flushed ones", "serial", serial)
	}
	return nil
}

// Volatile reports whether the drive has kept its write cache on when it last answered MakeDurable.
func (h *Host) Volatile(serial string) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.volatile[serial]
}

// Sequence identifies this appearance of the drive on the PCI bus, and outlives a restart of SPDK. It is empty
// until this agent has found the drive.
func (h *Host) Sequence(serial string) string {
	h.mu.Lock()
	address, found := h.addresses[serial]
	h.mu.Unlock()
	if !found {
		return ""
	}
	sequence, err := h.Bus.Sequence(address)
	if err != nil {
		return "missing" // the drive was pulled, and has lost its cache
	}
	return strconv.FormatUint(sequence, 10)
}

// Flush makes the writes durable that an attached drive has acknowledged.
func (h *Host) Flush(ctx context.Context, serial string) error {
	return h.spdk.Flush(ctx, controller(serial))
}

func (h *Host) noteAddress(serial, address string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.addresses[serial] = address
}
