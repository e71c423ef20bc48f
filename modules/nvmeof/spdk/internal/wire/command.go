package wire

import (
	"context"
	"encoding/base64"
	"encoding/binary"
	"fmt"

	"github.com/distort-io/distort/modules/nvmeof/spdk/rpc"
)

// Command is an NVMe command that sends no data.
type Command struct {
	// IO is false for an admin command.
	IO          bool
	Opcode      byte
	NSID, CDW10 uint32
	// DataBytes is how much the drive answers with.
	DataBytes int
}

// Completion is a drive's answer to a Command.
type Completion struct {
	// Status is 0 for a success.
	Status uint16
	Result uint32
	Data   []byte
}

// Send passes a command to an attached controller.
func Send(ctx context.Context, client *rpc.Client, controller string, c Command) (Completion, error) {
	const commandBytes, nsidAt, cdw10At, statusAt = 64, 4, 40, 14
	command, queue := make([]byte, commandBytes), "admin"
	command[0] = c.Opcode
	binary.LittleEndian.PutUint32(command[nsidAt:], c.NSID)
	binary.LittleEndian.PutUint32(command[cdw10At:], c.CDW10)
	if c.IO {
		queue = "io"
	}
	var answer struct {
		Completion string `json:"cpl"`
		Data       string `json:"data"`
	}
	err := client.Call(ctx, "bdev_nvme_send_cmd", struct {
		Controller string `json:"name"`
		Type       string `json:"cmd_type"`
		Direction  string `json:"data_direction"`
		Command    string `json:"cmdbuf"`
		Length     int    `json:"data_len,omitempty"`
	}{controller, queue, "c2h", base64.URLEncoding.EncodeToString(command), c.DataBytes}, &answer)
	if err != nil {
		return Completion{}, err
	}
	entry, err := base64.URLEncoding.DecodeString(answer.Completion)
	if err != nil || len(entry) < statusAt+2 {
		return Completion{}, fmt.Errorf("bdev_nvme_send_cmd answered with the completion %q", answer.Completion)
	}
	data, err := base64.URLEncoding.DecodeString(answer.Data)
	return Completion{binary.LittleEndian.Uint16(entry[statusAt:]) >> 1, binary.LittleEndian.Uint32(entry), data}, err
}
