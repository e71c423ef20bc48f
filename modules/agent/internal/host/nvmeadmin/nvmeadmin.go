// Package nvmeadmin sends admin commands to the NVMe drives that the kernel has.
package nvmeadmin

import (
	"fmt"
	"os"
	"runtime"
	"unsafe"

	"golang.org/x/sys/unix"
)

// Command is an admin command that sends no data.
type Command struct {
	Opcode      uint8
	NSID, CDW10 uint32
	// Data receives what the drive answers with.
	Data []byte
}

// passthru is struct nvme_passthru_cmd of linux/nvme_ioctl.h.
type passthru struct {
	opcode uint8
	_      [3]byte
	nsid   uint32
	_      [16]byte
	data   uint64
	_      uint32
	length uint32
	cdw10  uint32
	_      [6]uint32
	result uint32
}

const ioctlAdminCommand = 0xc0484e41

// Send returns the first word of the completion. It blocks for as long as the kernel waits for the drive.
func Send(drive *os.File, c Command) (uint32, error) {
	p := passthru{opcode: c.Opcode, nsid: c.NSID, cdw10: c.CDW10}
	if len(c.Data) > 0 {
		var pinner runtime.Pinner
		defer pinner.Unpin()
		pinner.Pin(&c.Data[0])
		p.data, p.length = uint64(uintptr(unsafe.Pointer(&c.Data[0]))), uint32(len(c.Data))
	}
	switch status, _, errno := unix.Syscall(unix.SYS_IOCTL, drive.Fd(), ioctlAdminCommand, uintptr(unsafe.Pointer(&p))); {
	case errno != 0:
		return 0, fmt.Errorf("admin command %#x: %w", c.Opcode, errno)
	case status != 0:
		return 0, fmt.Errorf("admin command %#x: status %#x", c.Opcode, status)
	}
	return p.result, nil
}
