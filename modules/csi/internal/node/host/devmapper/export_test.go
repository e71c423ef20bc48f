package devmapper

import "golang.org/x/sys/unix"

// Count returns how many requests do sends to the kernel.
func Count(do func()) (requests int) {
	defer func() { send = request }()
	send = func(control int, command uintptr, name string, header unix.DmIoctl, data []byte) (unix.DmIoctl, []byte, error) {
		requests++
		return request(control, command, name, header, data)
	}
	do()
	return requests
}
