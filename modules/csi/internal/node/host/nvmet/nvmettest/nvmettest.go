// Package nvmettest has the kernel's NVMe target in memory.
package nvmettest

import (
	"context"
	"errors"
	"net/netip"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/host/nvmet"
)

// Target stands in for nvmet.Linux. The zero value has no exports. Set its fields while no call is running.
type Target struct {
	// Address is the one from which the node reaches all others.
	Address netip.Addr
	// NoAuthentication is a kernel without CONFIG_NVME_TARGET_AUTH.
	NoAuthentication bool
	// HasDevice, when set, reports whether a block device exists.
	HasDevice func(path string) bool
	// Fault, when set, is asked before "prepare", "create", "listen", "resize" and "remove". An error is the call's answer.
	// It is called without locks, and may block. A Create that fails at "listen" leaves a subsystem without a portal.
	Fault func(op string) error

	mu         sync.Mutex
	prepared   bool
	subsystems map[string]subsystem
}

type subsystem struct {
	export   nvmet.Export
	security nvmet.Security
}

var _ nvmet.Target = (*Target)(nil)

func (t *Target) effect(op string, do func() error) error {
	if t.Fault != nil {
		if err := t.Fault(op); err != nil {
			return err
		}
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	return do()
}

// Prepare implements nvmet.Target.
func (t *Target) Prepare(context.Context) (bool, error) {
	err := t.effect("prepare", func() error {
		t.prepared = true
		return nil
	})
	return err == nil && !t.NoAuthentication, err
}

// AddressTowards implements nvmet.Target.
func (t *Target) AddressTowards(remote netip.Addr) (netip.Addr, error) {
	if !remote.IsValid() {
		return netip.Addr{}, unix.ENETUNREACH
	}
	return t.Address, nil
}

// Lookup implements nvmet.Target.
func (t *Target) Lookup(nqn string) (nvmet.Export, bool, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	s, exists := t.subsystems[nqn]
	return s.export, exists, nil
}

// SecurityOf returns what a subsystem demands of its host.
func (t *Target) SecurityOf(nqn string) nvmet.Security {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.subsystems[nqn].security
}

// Create implements nvmet.Target.
func (t *Target) Create(e nvmet.Export, security nvmet.Security) error {
	if err := t.effect("create", func() error { return t.createWithoutPortal(e, security) }); err != nil {
		return err
	}
	if t.HasDevice != nil && !t.HasDevice(e.Device) {
		return unix.ENOENT
	}
	return t.effect("listen", func() error {
		t.subsystems[e.Namespace.NQN] = subsystem{e, security}
		return nil
	})
}

func (t *Target) createWithoutPortal(e nvmet.Export, security nvmet.Security) error {
	if !t.prepared {
		return errors.New("the target was not prepared")
	}
	if _, exists := t.subsystems[e.Namespace.NQN]; exists {
		return unix.EEXIST
	}
	if t.subsystems == nil {
		t.subsystems = map[string]subsystem{}
	}
	e.Portal = initiator.Portal{}
	t.subsystems[e.Namespace.NQN] = subsystem{e, security}
	if t.NoAuthentication && !security.Secrets.IsZero() {
		return unix.EACCES
	}
	return nil
}

// Resize implements nvmet.Target. No host is connected here, so it changes nothing.
func (t *Target) Resize(string) error { return t.effect("resize", func() error { return nil }) }

// Remove implements nvmet.Target.
func (t *Target) Remove(nqn string) error {
	return t.effect("remove", func() error {
		delete(t.subsystems, nqn)
		return nil
	})
}
