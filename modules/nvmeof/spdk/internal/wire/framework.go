package wire

import (
	"context"

	"github.com/distort-io/distort/modules/nvmeof/spdk/rpc"
)

// Reactor is the loop of one core.
type Reactor struct {
	Core int `json:"lcore"`
	// Interrupts is true if it waits for events instead of polling.
	Interrupts bool `json:"in_interrupt"`
}

// Reactors reads all of them.
func Reactors(ctx context.Context, client *rpc.Client) ([]Reactor, error) {
	var got struct {
		Reactors []Reactor `json:"reactors"`
	}
	err := client.Call(ctx, "framework_get_reactors", nil, &got)
	return got.Reactors, err
}

// Buffers are the sizes of the pools of I/O buffers.
type Buffers struct {
	Small int `json:"small_pool_count"`
	Large int `json:"large_pool_count"`
}

// Pools reads them as rpc.py save_config does; nil if the target does not tell.
func Pools(ctx context.Context, client *rpc.Client) (*Buffers, error) {
	var options []struct {
		Method string  `json:"method"`
		Params Buffers `json:"params"`
	}
	err := client.Call(ctx, "framework_get_config", struct {
		Name string `json:"name"`
	}{"iobuf"}, &options)
	for _, o := range options {
		if o.Method == "iobuf_set_options" {
			return &o.Params, err
		}
	}
	return nil, err
}
