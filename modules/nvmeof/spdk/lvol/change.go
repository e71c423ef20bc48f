package lvol

import (
	"context"
	"fmt"

	"github.com/distort-io/distort/modules/nvmeof/spdk/internal/wire"
	"github.com/distort-io/distort/modules/nvmeof/spdk/rpc"
)

// change is one change of a store while it has the turn.
type change struct {
	v      *Volumes
	ctx    context.Context
	store  Store
	writer *rpc.Change
}

// inStore runs body as the only change of the store. what is for the error.
func (v *Volumes) inStore(ctx context.Context, storeUUID, what string, body func(*change) (*Volume, error)) (Volume, error) {
	store, err := v.store(ctx, storeUUID)
	if err != nil {
		return Volume{}, err
	}
	if store == nil {
		return Volume{}, fmt.Errorf("store %s: %w", storeUUID, ErrNotFound)
	}
	writer, err := v.client.Begin(ctx, wire.ObjectStore(store.Name))
	if err != nil {
		return Volume{}, err
	}
	out, err := (&change{v: v, ctx: ctx, store: *store, writer: writer}).run(body)
	if err != nil {
		return Volume{}, fmt.Errorf("volume %s in store %s: %w", what, store.Name, err)
	}
	return *out, nil
}

// run ends the turn after body. In an isolated store that may be after it has returned.
func (c *change) run(body func(*change) (*Volume, error)) (*Volume, error) {
	if !c.v.isolated {
		defer c.writer.End()
		return body(c)
	}
	var out *Volume
	ended := make(chan error, 1)
	go func() {
		err := c.recover()
		if err == nil {
			out, err = body(c)
		}
		c.writer.End()
		ended <- err
	}()
	select {
	case err := <-ended:
		return out, err
	case <-c.ctx.Done():
		return nil, fmt.Errorf("%w yet: %w", rpc.ErrNoAnswer, c.ctx.Err())
	}
}

// ofVolume runs body as the only change of the volume and of its store. The volume
// is read when that is so.
func (v *Volumes) ofVolume(ctx context.Context, uuid string, body func(*change, Volume) (*Volume, error)) (Volume, error) {
	now, err := v.Get(ctx, uuid)
	if err != nil {
		return Volume{}, err
	}
	return v.inStore(ctx, now.StoreUUID, now.Name, func(c *change) (*Volume, error) {
		giveBack, err := c.writer.Also(ctx, wire.ObjectBdev(uuid))
		if err != nil {
			return nil, err
		}
		defer giveBack()
		now, err := v.Get(ctx, uuid)
		if err != nil {
			return nil, err
		}
		return body(c, now)
	})
}

// toTheEnd runs steps that must see SPDK's answers, whenever those come.
func (c *change) toTheEnd(steps func(*change) error) error {
	detached := *c
	detached.ctx = context.WithoutCancel(c.ctx)
	return steps(&detached)
}

// named are the parameters of a method that takes one bdev.
type named struct {
	Name string `json:"name"`
}
