package spdk

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/distort-io/distort/modules/nvmeof"
	"github.com/distort-io/distort/modules/nvmeof/spdk/internal/wire"
	"github.com/distort-io/distort/modules/nvmeof/spdk/rpc"
)

// objectTransports is the name of all transports for their writers.
const objectTransports = "transports"

// ensureTransport makes the transport, once.
func (s *session) ensureTransport(t nvmeof.Transport) error {
	giveBack, err := s.writer.Also(s.ctx, objectTransports)
	if err != nil {
		return err
	}
	defer giveBack()
	if has, err := s.hasTransport(t); err != nil || has {
		return err
	}
	cache, err := s.bufferCache()
	if err != nil {
		return err
	}
	err = s.do(effect{
		change: nvmeof.Change{Action: nvmeof.ActionCreate, Object: "transport " + string(t)},
		method: "nvmf_create_transport",
		params: struct {
			Type  string `json:"trtype"`
			Small int    `json:"iobuf_small_cache_size,omitempty"`
			Large int    `json:"iobuf_large_cache_size,omitempty"`
		}{trtype(t), cache.Small, cache.Large},
		done: func(*wire.Subsystem) bool {
			has, err := s.hasTransport(t)
			return err == nil && has
		},
	})
	var refused *rpc.Error
	if errors.As(err, &refused) {
		return fmt.Errorf("%w: %w", nvmeof.ErrTransportUnavailable, err)
	}
	return err
}

// bufferCache is how many buffers a transport keeps on each core: a quarter of the pools in all. By
// default it takes half, and a second transport then gets none. Versions that do not know these
// parameters ignore them.
func (s *session) bufferCache() (wire.Buffers, error) {
	pools, err := wire.Pools(s.ctx, s.t.client)
	if pools == nil {
		if errors.Is(err, rpc.ErrNoMethod) {
			err = nil
		}
		return wire.Buffers{}, err
	}
	reactors, err := wire.Reactors(s.ctx, s.t.client)
	shares := 4 * max(1, len(reactors))
	return wire.Buffers{Small: pools.Small / shares, Large: pools.Large / shares}, err
}

func (s *session) hasTransport(t nvmeof.Transport) (bool, error) {
	all, err := transports(s.ctx, s.t.client)
	return slices.ContainsFunc(all, func(have transport) bool { return strings.EqualFold(have.Type, trtype(t)) }), err
}

// transport is one entry of nvmf_get_transports.
type transport struct {
	Type string `json:"trtype"`
}

func transports(ctx context.Context, client *rpc.Client) ([]transport, error) {
	var all []transport
	err := client.Call(ctx, "nvmf_get_transports", nil, &all)
	return all, err
}
