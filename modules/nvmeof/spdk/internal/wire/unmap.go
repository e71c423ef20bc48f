package wire

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/distort-io/distort/modules/nvmeof/spdk/rpc"
)

// UnmapZeroes reports whether a bdev promises that what was unmapped reads zero: a file in which holes
// are punched, or an NVMe namespace whose DLFEAT says so. A drive that refuses the question does not.
func UnmapZeroes(ctx context.Context, client *rpc.Client, name string) (bool, error) {
	b, err := FindBdev(ctx, client, name)
	switch {
	case err != nil || b == nil:
		return false, err
	case len(b.Driver.NVMe) == 0:
		return b.Driver.AIO != nil && b.Driver.AIO.Fallocate, nil
	}
	namespace, err := IdentifyNamespace(ctx, client, *b)
	if refused := new(rpc.Error); errors.As(err, &refused) {
		return false, nil
	}
	const dlfeat, readBehaviour, zeros = 33, 0b111, 0b001
	return len(namespace) > dlfeat && namespace[dlfeat]&readBehaviour == zeros, err
}

// IdentifyNamespace returns the data structure of that name of an NVMe bdev; nothing if the drive
// answers with an error.
func IdentifyNamespace(ctx context.Context, client *rpc.Client, b Bdev) ([]byte, error) {
	const identify, dataBytes = 0x06, 4096
	nsid := b.Driver.NVMe[0].Namespace.ID
	answer, err := Send(ctx, client, strings.TrimSuffix(b.Name, fmt.Sprint("n", nsid)), Command{Opcode: identify, NSID: nsid, DataBytes: dataBytes})
	if err != nil || answer.Status != 0 {
		return nil, err
	}
	return answer.Data, nil
}
