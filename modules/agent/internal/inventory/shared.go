package inventory

import (
	"context"
	"slices"

	"github.com/distort-io/distort/modules/agent/internal/host/lock"
)

// shareScan lets callers that wait together have one scan, which begins after each of their calls.
func shareScan[T any](scan func(context.Context) T) func(context.Context) T {
	shared := lock.Single("scan", func(ctx context.Context) (T, error) { return scan(ctx), nil })
	return func(ctx context.Context) T {
		result, err := shared(ctx)
		if err != nil {
			return scan(ctx) // ctx has ended, so this one says that it was stopped
		}
		return result
	}
}

// Scan reads all local drives. It does not fail: what could not be read is a Problem.
func (r *Reader) Scan(ctx context.Context) Scan {
	s := r.drives(ctx)
	s.Drives, s.Denied, s.Problems = slices.Clone(s.Drives), slices.Clone(s.Denied), slices.Clone(s.Problems)
	s.BlockDevices, s.Functions = slices.Clone(s.BlockDevices), slices.Clone(s.Functions)
	return s
}

// Portals reads the addresses for targets: those of every active RDMA port, and TCP as
// configured, as far as the administrator's choice allows them.
func (r *Reader) Portals(ctx context.Context) PortalScan {
	s := r.portals(ctx)
	s.Portals, s.Problems = slices.Clone(s.Portals), slices.Clone(s.Problems)
	return s
}
