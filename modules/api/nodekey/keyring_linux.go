package nodekey

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"unsafe"
)

// KernelKeyring is the keyring .nvme of the running kernel. It needs root and an unmasked /proc/keys.
type KernelKeyring struct{}

// Operations of keyctl(2).
const (
	keyctlDescribe = 6
	keyctlUnlink   = 9
	keyctlRead     = 11
)

// nvmeKeyring returns its serial number, which only /proc/keys tells.
func nvmeKeyring() (uintptr, error) {
	text, err := os.ReadFile("/proc/keys")
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return 0, err
	}
	for line := range strings.Lines(string(text)) {
		// No process can create a keyring whose name begins with a dot.
		if f := strings.Fields(line); len(f) > 8 && f[7] == "keyring" && f[8] == ".nvme:" {
			serial, err := strconv.ParseUint(f[0], 16, 31)
			return uintptr(serial), err
		}
	}
	return 0, ErrNoKeyring
}

// keyctlGet runs an operation that fills a buffer.
func keyctlGet(operation, key uintptr) ([]byte, error) {
	for buffer := make([]byte, 512); ; {
		n, _, errno := syscall.Syscall6(syscall.SYS_KEYCTL, operation, key, uintptr(unsafe.Pointer(&buffer[0])), uintptr(len(buffer)), 0, 0)
		if errno != 0 {
			return nil, os.NewSyscallError("keyctl", errno)
		}
		if n <= uintptr(len(buffer)) {
			return buffer[:n], nil
		}
		buffer = make([]byte, 2*n)
	}
}

// kernelPSKs returns the keyring, and its keys by their identities.
func kernelPSKs() (ring uintptr, keys map[string]uintptr, err error) {
	if ring, err = nvmeKeyring(); errors.Is(err, ErrNoKeyring) {
		return 0, nil, nil
	} else if err != nil {
		return 0, nil, err
	}
	serials, err := keyctlGet(keyctlRead, ring)
	if err != nil {
		return 0, nil, fmt.Errorf("read the keyring .nvme: %w", err)
	}
	keys = map[string]uintptr{}
	for serial := range slices.Chunk(serials, 4) {
		key := uintptr(binary.NativeEndian.Uint32(serial))
		text, _ := keyctlGet(keyctlDescribe, key) // fails for one that is gone meanwhile, or not ours
		if f := strings.SplitN(strings.TrimSuffix(string(text), "\x00"), ";", 5); len(f) == 5 && f[0] == "psk" {
			keys[f[4]] = key
		}
	}
	return ring, keys, nil
}

// Identities implements Keyring.
func (KernelKeyring) Identities() ([]string, error) {
	_, keys, err := kernelPSKs()
	return slices.Sorted(maps.Keys(keys)), err
}

// Add implements Keyring.
func (KernelKeyring) Add(p PSK) error {
	ring, err := nvmeKeyring()
	if err != nil {
		return err
	}
	kind, identity, key := []byte("psk\x00"), []byte(p.Identity()+"\x00"), p.Bytes()
	_, _, errno := syscall.Syscall6(syscall.SYS_ADD_KEY, uintptr(unsafe.Pointer(&kind[0])), uintptr(unsafe.Pointer(&identity[0])),
		uintptr(unsafe.Pointer(&key[0])), uintptr(len(key)), ring, 0)
	if errno != 0 {
		return fmt.Errorf("add the key of %s to the keyring .nvme: %w", p.HostNQN, errno)
	}
	return nil
}

// Remove implements Keyring.
func (KernelKeyring) Remove(identity string) error {
	ring, keys, err := kernelPSKs()
	key, found := keys[identity]
	if !found {
		return err
	}
	if _, _, errno := syscall.Syscall(syscall.SYS_KEYCTL, keyctlUnlink, key, ring); errno != 0 && errno != syscall.ENOENT && errno != syscall.ENOKEY {
		return fmt.Errorf("remove %s from the keyring .nvme: %w", identity, errno)
	}
	return nil
}
