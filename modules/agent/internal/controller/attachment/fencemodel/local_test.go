package fencemodel

import (
	"fmt"
	"slices"

	"github.com/distort-io/distort/modules/agent/internal/export"
	"github.com/distort-io/distort/modules/agent/internal/export/local"
	"github.com/distort-io/distort/modules/agent/internal/host/devmapper"
	"github.com/distort-io/distort/modules/api/identity"
)

// The actions of the host on the storage node, beside those of any host.
const (
	openLocal     = "the plugin gives its queue the local device"
	closeLocal    = "the plugin releases the local device"
	sendLocal     = "the pod writes to the local device"
	completeLocal = "device answers the local writes"
)

// localActions returns those that can happen next.
func (w *world) localActions() (out []string) {
	c := w.hosts[storageNode]
	if w.mapper.InFlight() {
		out = append(out, completeLocal)
	}
	switch hasWrites := w.left.writes[storageNode] > 0; {
	case c.local != nil && hasWrites:
		out = append(out, sendLocal, closeLocal)
	case c.local != nil:
		out = append(out, closeLocal)
	case hasWrites && w.localOffer() != "":
		out = append(out, openLocal)
	}
	return out
}

// localOffer returns the UUID of the device that the plugin would put under its queue, or "".
func (w *world) localOffer() string {
	disk := w.hosts[storageNode].disk
	if disk == nil {
		return ""
	}
	for _, uuid := range w.mapper.Offered() {
		if w.bugs.takesAnyLocalDevice || uuid == identity.LocalDeviceUUID(disk.hostNQN) {
			return uuid
		}
	}
	return ""
}

func isLocal(action string) bool {
	return slices.Contains([]string{openLocal, closeLocal, sendLocal, completeLocal}, action)
}

func (w *world) doLocal(action string) {
	c := w.hosts[storageNode]
	switch action {
	case openLocal:
		var err error
		c.local, err = w.mapper.Open(w.localOffer())
		must(err)
	case closeLocal:
		c.releaseLocal()
	case sendLocal:
		// A write that fails here takes the connection, which is the action send.
		if c.local.Send(fmt.Sprintf("%s life %d", storageNode, c.disk.life)) == nil {
			w.left.writes[storageNode]--
		}
	case completeLocal:
		w.mapper.Complete()
	}
}

func (c *consumer) releaseLocal() {
	if c.local != nil {
		must(c.local.Close())
		c.local = nil
	}
}

// checkLocal is check for what bypasses the target.
func (w *world) checkLocal() {
	landed := w.mapper.Writes(device)
	for _, data := range landed[w.seenLocal:] {
		w.checkWrite(data)
	}
	w.seenLocal = len(landed)
	for _, uuid := range w.mapper.Writers(device) {
		if w.holder() == "" || uuid != identity.LocalDeviceUUID(export.HostOf(w.api.volume, w.api.attachment).NQN) {
			w.breaks("the local device %s can reach the volume while %q holds it", uuid, w.holder())
		}
	}
}

// mapper is the device mapper as one life of the agent sees it.
type mapper struct {
	local.Mapper
	p *process
}

func (m mapper) do(name string, op func() error) error { return m.p.effect(effect{name: name}, op) }

func (m mapper) Find(name string) (devmapper.Device, bool, error) {
	d, found, err := m.Mapper.Find(name)
	m.p.history = append(m.p.history, fmt.Sprint("found ", d))
	return d, found, err
}

func (m mapper) Create(name, uuid string) error {
	return m.do("create "+uuid, func() error { return m.Mapper.Create(name, uuid) })
}

func (m mapper) Forward(name, device string, size int64) error {
	return m.do("forward to "+device, func() error { return m.Mapper.Forward(name, device, size) })
}

func (m mapper) Fail(name string, size int64) error {
	return m.do("fail "+name, func() error { return m.Mapper.Fail(name, size) })
}

func (m mapper) RemoveWhenClosed(name string) error {
	return m.do("remove "+name, func() error { return m.Mapper.RemoveWhenClosed(name) })
}

// hidesOpenDevices takes a device for gone as soon as its removal was asked for.
type hidesOpenDevices struct {
	local.Mapper
	removed bool
}

func (h *hidesOpenDevices) Create(name, uuid string) error {
	h.removed = false
	return h.Mapper.Create(name, uuid)
}

func (h *hidesOpenDevices) RemoveWhenClosed(name string) error {
	h.removed = true
	return h.Mapper.RemoveWhenClosed(name)
}

func (h *hidesOpenDevices) Find(name string) (devmapper.Device, bool, error) {
	if h.removed {
		return devmapper.Device{}, false, nil
	}
	return h.Mapper.Find(name)
}
