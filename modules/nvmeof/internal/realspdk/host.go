package realspdk

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/distort-io/distort/modules/nvmeof"
)

// Host is as much of an NVMe/TCP host as tests need on a machine whose kernel has none. It sends one
// command at a time, to namespaces with blocks of 4 KiB. Its methods are those of spdkfake.Host.
type Host struct {
	queues []net.Conn // the admin queue first
}

// From the specifications of NVMe and its TCP transport.
const (
	blockBytes   = 4096
	transferSize = 128 << 10 // SPDK's max_io_size
	commandBytes = 64
	commonHeader = 8

	pduInitialize = 0
	pduCommand    = 4
	pduResponse   = 5
	pduData       = 7
	flagSuccess   = 8 // of the last data, instead of a response

	opWrite    = 0x01
	opRead     = 0x02
	opIdentify = 0x06
	opDataset  = 0x09
	opFabrics  = 0x7f
)

var le = binary.LittleEndian

// Connect connects with an admin queue and so many I/O queues of 128 entries.
func Connect(hostNQN, nqn string, l nvmeof.Listener, ioQueues uint16) (*Host, error) {
	h := &Host{}
	controller := uint16(0xffff)
	for id := range ioQueues + 1 {
		if err := h.connect(hostNQN, nqn, l, id, &controller); err != nil {
			h.Disconnect()
			return nil, fmt.Errorf("connect queue %d of %s: %w", id, nqn, err)
		}
	}
	return h, nil
}

func (h *Host) connect(hostNQN, nqn string, l nvmeof.Listener, id uint16, controller *uint16) error {
	queue, err := net.Dial("tcp", net.JoinHostPort(l.Address.String(), fmt.Sprint(l.Port)))
	if err != nil {
		return err
	}
	h.queues = append(h.queues, queue)
	hello := make([]byte, 128)
	hello[0], hello[2], hello[4] = pduInitialize, 128, 128
	if _, err := queue.Write(hello); err != nil {
		return err
	}
	if _, err := receive(queue); err != nil {
		return err
	}
	connect, data := command(opFabrics, 1), make([]byte, 1024)
	le.PutUint16(connect[42:], id)
	connect[44] = 127
	if id == 0 {
		connect[44] = 31
	}
	data[0] = 1 // any host ID but zero
	le.PutUint16(data[16:], *controller)
	copy(data[256:], nqn)
	copy(data[512:], hostNQN)
	result, err := exchange(queue, connect, data, nil)
	if err != nil || id > 0 {
		return err
	}
	*controller = uint16(result)
	enable := command(opFabrics, 0)
	le.PutUint32(enable[44:], 0x14)          // the property CC
	le.PutUint32(enable[48:], 4<<20|6<<16|1) // sizes of entries, and EN
	_, err = exchange(queue, enable, nil, nil)
	return err
}

// command has the namespace, or the type of a fabrics command, in its second word.
func command(opcode byte, second uint32) []byte {
	c := make([]byte, commandBytes)
	c[0], c[1] = opcode, 0x40
	le.PutUint32(c[4:], second)
	return c
}

// exchange sends a command with out in its capsule, reads the data into in, and returns the first word
// of the completion.
func exchange(queue net.Conn, c, out, in []byte) (uint32, error) {
	header := make([]byte, commonHeader)
	header[0], header[2] = pduCommand, commonHeader+commandBytes
	le.PutUint32(header[4:], uint32(commonHeader+commandBytes+len(out)))
	le.PutUint32(c[32:], uint32(len(out)+len(in)))
	c[39] = 0x5a
	if len(out) > 0 {
		header[3], c[39] = header[2], 0x01
	}
	if _, err := queue.Write(bytes.Join([][]byte{header, c, out}, nil)); err != nil {
		return 0, err
	}
	for {
		pdu, err := receive(queue)
		switch {
		case err != nil:
			return 0, err
		case pdu[0] == pduData:
			copy(in[le.Uint32(pdu[12:]):], pdu[pdu[3]:])
			if pdu[1]&flagSuccess != 0 {
				return 0, nil
			}
		case pdu[0] != pduResponse:
			return 0, fmt.Errorf("unexpected PDU of type %d", pdu[0])
		case le.Uint16(pdu[22:])>>1 != 0:
			return 0, fmt.Errorf("command %#x: NVMe status %#x", c[0], le.Uint16(pdu[22:])>>1)
		default:
			return le.Uint32(pdu[commonHeader:]), nil
		}
	}
}

func receive(queue net.Conn) ([]byte, error) {
	header := make([]byte, commonHeader)
	err := queue.SetReadDeadline(time.Now().Add(patience))
	if err == nil {
		_, err = io.ReadFull(queue, header)
	}
	if err != nil {
		return nil, err
	}
	pdu := append(header, make([]byte, le.Uint32(header[4:])-commonHeader)...)
	_, err = io.ReadFull(queue, pdu[commonHeader:])
	return pdu, err
}

// Disconnect closes all queues.
func (h *Host) Disconnect() {
	for _, queue := range h.queues {
		queue.Close()
	}
}

// Size is how large the namespace is, in bytes.
func (h *Host) Size(nsid uint32) (int64, error) {
	namespace := make([]byte, 4096)
	_, err := exchange(h.queues[0], command(opIdentify, nsid), nil, namespace)
	return int64(le.Uint64(namespace)) * blockBytes, err
}

func transfer(opcode byte, nsid uint32, offset uint64, size int) []byte {
	c := command(opcode, nsid)
	le.PutUint64(c[40:], offset/blockBytes)
	le.PutUint16(c[48:], uint16(size/blockBytes-1))
	return c
}

// WriteAt writes one block: the text, and zeros behind it.
func (h *Host) WriteAt(nsid uint32, offset uint64, text string) error {
	block := make([]byte, blockBytes)
	copy(block, text)
	_, err := exchange(h.queues[1], transfer(opWrite, nsid, offset, blockBytes), block, nil)
	return err
}

// Discard deallocates a range of bytes.
func (h *Host) Discard(nsid uint32, offset, length uint64) error {
	c := command(opDataset, nsid)
	c[44] = 4 // deallocate
	extent := le.AppendUint64(le.AppendUint32(make([]byte, 4), uint32(length/blockBytes)), offset/blockBytes)
	_, err := exchange(h.queues[1], c, extent, nil)
	return err
}

// Contents reads the whole namespace, and returns the blocks that are not zero by their offsets.
func (h *Host) Contents(nsid uint32) (map[uint64]string, error) {
	size, err := h.Size(nsid)
	all, buffer, zero := map[uint64]string{}, make([]byte, transferSize), make([]byte, blockBytes)
	for offset := uint64(0); err == nil && offset < uint64(size); offset += transferSize {
		part := buffer[:min(transferSize, uint64(size)-offset)]
		_, err = exchange(h.queues[1], transfer(opRead, nsid, offset, len(part)), nil, part)
		for at := 0; at < len(part); at += blockBytes {
			if block := part[at : at+blockBytes]; !bytes.Equal(block, zero) {
				all[offset+uint64(at)] = string(bytes.TrimRight(block, "\x00"))
			}
		}
	}
	return all, err
}
