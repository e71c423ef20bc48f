package devmappertest

import (
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
)

// Offer is what the agent does when it creates or expands a local device.
func (m *Mapper) Offer(o devmapper.Offer) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.offers == nil {
		m.offers = map[string]devmapper.Offer{}
	}
	m.offers[o.UUID] = o
}

// Withdraw takes an offer back.
func (m *Mapper) Withdraw(uuid string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.offers, uuid)
}

// Offered implements devmapper.Mapper.
func (m *Mapper) Offered(uuid string) (devmapper.Offer, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.offers[uuid], nil
}

// Pin implements devmapper.Mapper.
func (m *Mapper) Pin(o devmapper.Offer, use func() error) error {
	if err := m.around("pin", func() error { return nil }); err != nil {
		return err
	}
	if now, _ := m.Offered(o.UUID); now.Number != o.Number {
		return devmapper.ErrWithdrawn
	}
	return use()
}

// FailLocal implements devmapper.Mapper.
func (m *Mapper) FailLocal(d devmapper.Device) error {
	if !d.UsesLocal() {
		return nil
	}
	return m.change("fail local", d.Name, func(d *devmapper.Device) { d.LocalFailed = d.LocalFailed || d.UsesLocal() })
}
