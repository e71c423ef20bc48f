package gpt

import (
	"sync"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
)

// positions caches where each partition is on its drive, so that an attach neither starts a program
// nor waits for the drive's lock. The kernel must confirm a position before it is used.
type positions struct {
	mu       sync.Mutex
	bySerial map[string]map[string]position
}

// position is a partition as its drive's table had it.
type position struct {
	drive.Volume
	// stale positions are good enough for Scan, which changes nothing, but not for Find.
	stale bool
}

// confirm returns the volume with its current device, if the kernel has a partition of the same
// number, start and size.
func (p position) confirm(parts []inventory.Partition) (drive.Volume, bool) {
	for _, part := range parts {
		if part.Number == p.Number && part.StartBytes == p.StartBytes && part.SizeBytes == p.SizeBytes {
			p.DevicePath, p.Dev = part.Path, part.Dev
			return p.Volume, true
		}
	}
	return drive.Volume{}, false
}

func (c *positions) get(serial, uuid string) (position, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	p, ok := c.bySerial[serial][uuid]
	return p, ok
}

// set caches those of the volumes that the kernel knows.
func (c *positions) set(serial string, volumes ...drive.Volume) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.bySerial == nil {
		c.bySerial = map[string]map[string]position{}
	}
	if c.bySerial[serial] == nil {
		c.bySerial[serial] = map[string]position{}
	}
	for _, v := range volumes {
		if v.DevicePath != "" {
			c.bySerial[serial][v.UUID] = position{Volume: v}
		}
	}
}

func (c *positions) remove(serial, uuid string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.bySerial[serial], uuid)
}

func (c *positions) invalidate(serial string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for uuid, p := range c.bySerial[serial] {
		c.bySerial[serial][uuid] = position{Volume: p.Volume, stale: true}
	}
}
