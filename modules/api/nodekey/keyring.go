package nodekey

import (
	"errors"
	"slices"
	"sync"
)

// Keyring holds the pre-shared keys of a node's kernel. KernelKeyring is the real one.
type Keyring interface {
	// Identities lists the keys; none where the kernel has no TLS for NVMe.
	Identities() ([]string, error)
	// Add adds a key, or answers ErrNoKeyring.
	Add(PSK) error
	// Remove removes the key with this identity, if there is one.
	Remove(identity string) error
}

// ErrNoKeyring: this node cannot use TLS.
var ErrNoKeyring = errors.New("the kernel has no keyring .nvme: TLS needs Linux 6.12 or later with CONFIG_NVME_TCP_TLS or CONFIG_NVME_TARGET_TCP_TLS")

// SyncPSKs makes want the only keys among those that chosen selects. A key that is there is not added again:
// that would replace it under a handshake.
func SyncPSKs(ring Keyring, want []PSK, chosen func(hostNQN, subsystemNQN string) bool) error {
	have, err := ring.Identities()
	if err != nil {
		return err
	}
	var wanted []string
	for _, psk := range want {
		wanted = append(wanted, psk.Identity())
		if !slices.Contains(have, psk.Identity()) {
			if err := ring.Add(psk); err != nil {
				return err
			}
		}
	}
	for _, identity := range have {
		if host, subsystem, ok := ParsePSKIdentity(identity); ok && chosen(host, subsystem) && !slices.Contains(wanted, identity) {
			if err := ring.Remove(identity); err != nil {
				return err
			}
		}
	}
	return nil
}

// MemoryKeyring is a Keyring for tests. The zero value is empty.
type MemoryKeyring struct {
	mu         sync.Mutex
	identities []string
}

// Identities implements Keyring.
func (m *MemoryKeyring) Identities() ([]string, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Clone(m.identities), nil
}

// Add implements Keyring.
func (m *MemoryKeyring) Add(p PSK) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !slices.Contains(m.identities, p.Identity()) {
		m.identities = append(m.identities, p.Identity())
	}
	return nil
}

// Remove implements Keyring.
func (m *MemoryKeyring) Remove(identity string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.identities = slices.DeleteFunc(m.identities, func(have string) bool { return have == identity })
	return nil
}
