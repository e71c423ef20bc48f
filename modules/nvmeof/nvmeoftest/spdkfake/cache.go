package spdkfake

import "encoding/binary"

// WriteCache is the kind of a drive's volatile write cache.
type WriteCache int

const (
	// CacheSwitchable is on until it is switched off. A new drive has this kind.
	CacheSwitchable WriteCache = iota
	// CacheFixed is on, and the drive refuses to switch it off.
	CacheFixed
	// CacheHidden is on, and the drive refuses both to report and to change the setting.
	CacheHidden
	// CacheAbsent is a drive without a volatile write cache.
	CacheAbsent
)

// SetWriteCache gives the drive at a PCI address another kind of cache. It switches the cache on, as a reset of the controller does.
func (s *Server) SetWriteCache(address string, kind WriteCache) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, d := range s.drives {
		if d.Address == address {
			d.cache = kind
		}
	}
	for _, c := range s.process.controllers {
		if c.drive.Address == address {
			c.cacheOff = false
		}
	}
}

// Flushes returns how many flush commands the drive at a PCI address has received.
func (s *Server) Flushes(address string) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, d := range s.drives {
		if d.Address == address {
			return d.flushes
		}
	}
	return 0
}

func (c *controller) cacheOn() bool { return c.drive.cache != CacheAbsent && !c.cacheOff }

// cacheCommand returns the completion of a command. The only feature is the write cache, and the only I/O command is a flush.
func (c *controller) cacheCommand(command []byte) []byte {
	const flush, setFeatures, getFeatures = 0x00, 0x09, 0x0a
	const valueAt, statusAt, invalidField = 44, 14, 0x02
	completion := make([]byte, 16)
	opcode, kind := command[0], c.drive.cache
	switch {
	case opcode == flush:
		c.drive.flushes++
	case opcode == setFeatures && kind == CacheSwitchable:
		c.cacheOff = command[valueAt]&1 == 0
	case opcode == getFeatures && (kind == CacheSwitchable || kind == CacheFixed):
		if c.cacheOn() {
			completion[0] = 1
		}
	default:
		binary.LittleEndian.PutUint16(completion[statusAt:], invalidField<<1)
	}
	return completion
}
