package wire

import (
	"context"
	"encoding/base64"
	"encoding/binary"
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
	const identify, commandBytes, dataBytes, statusAt = 0x06, 64, 4096, 14
	nsid, command := b.Driver.NVMe[0].Namespace.ID, make([]byte, commandBytes)
	command[0] = identify
	binary.LittleEndian.PutUint32(command[4:], nsid)
	var answer struct {
		Completion string `json:"cpl"`
		Data       string `json:"data"`
	}
	err := client.Call(ctx, "bdev_nvme_send_cmd", struct {
		Controller string `json:"name"`
		Type       string `json:"cmd_type"`
		Direction  string `json:"data_direction"`
		Command    string `json:"cmdbuf"`
		Length     int    `json:"data_len"`
	}{strings.TrimSuffix(b.Name, fmt.Sprint("n", nsid)), "admin", "c2h", base64.URLEncoding.EncodeToString(command), dataBytes}, &answer)
	if err != nil {
		return nil, err
	}
	completion, err := base64.URLEncoding.DecodeString(answer.Completion)
	if err != nil || len(completion) < statusAt+2 || binary.LittleEndian.Uint16(completion[statusAt:])>>1 != 0 {
		return nil, err
	}
	return base64.URLEncoding.DecodeString(answer.Data)
}
