package spdk

import (
	"errors"
	"fmt"
	"slices"

	"github.com/distort-io/distort/modules/nvmeof"
	"github.com/distort-io/distort/modules/nvmeof/spdk/internal/wire"
	"github.com/distort-io/distort/modules/nvmeof/spdk/rpc"
)

// hostParams are the parameters of the methods for one host of a subsystem.
type hostParams struct {
	NQN  string `json:"nqn"`
	Host string `json:"host"`
	// Key and ControllerKey are names in SPDK's keyring.
	Key           string `json:"dhchap_key,omitempty"`
	ControllerKey string `json:"dhchap_ctrlr_key,omitempty"`
}

// admit puts the hosts that are missing on the allow-list, and gives hosts their keys.
func (s *session) admit(sub wire.Subsystem, want nvmeof.Subsystem) error {
	for _, host := range want.AllowedHosts {
		var err error
		if keys, has := want.Keys[host]; has {
			err = s.admitWithKeys(sub, host, keys.State())
		} else if !listed(&sub, host) {
			err = s.addHost(host)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (s *session) admitWithKeys(sub wire.Subsystem, host string, keys nvmeof.KeyState) error {
	entry := wire.Host{NQN: host, Key: keyName(s.nqn, keys.Host), ControllerKey: keyName(s.nqn, keys.Controller)}
	e := effect{
		change: nvmeof.Change{Action: nvmeof.ActionLink, Object: s.object("host " + host)},
		method: "nvmf_subsystem_add_host",
		params: hostParams{s.nqn, host, entry.Key, entry.ControllerKey},
		done:   func(sub *wire.Subsystem) bool { return sub != nil && slices.Contains(sub.Hosts, entry) },
	}
	if e.done(&sub) {
		return nil
	}
	if listed(&sub, host) {
		e.change = nvmeof.Change{Action: nvmeof.ActionSet, Object: s.object("keys of host " + host), To: nvmeof.Secret{}.String()}
		e.method = "nvmf_subsystem_set_keys"
	}
	if err := s.addKeys(keys); err != nil {
		return err
	}
	err := s.do(e)
	if _, refused := errors.AsType[*rpc.Error](err); refused {
		return fmt.Errorf("%w: SPDK refuses keys, as it does when it was built without OpenSSL 3: %w", nvmeof.ErrUnsupported, err)
	}
	return err
}

func (s *session) addHost(host string) error {
	return s.do(effect{
		change: nvmeof.Change{Action: nvmeof.ActionLink, Object: s.object("host " + host)},
		method: "nvmf_subsystem_add_host",
		params: hostParams{NQN: s.nqn, Host: host},
		done:   func(sub *wire.Subsystem) bool { return listed(sub, host) },
	})
}

// removeHost takes the host off the list. SPDK then waits for the host's I/O, or
// not; that it was off the list at the end of it is all that counts here.
func (s *session) removeHost(host string) error {
	return s.do(effect{
		change: nvmeof.Change{Action: nvmeof.ActionUnlink, Object: s.object("host " + host)},
		method: "nvmf_subsystem_remove_host",
		params: hostParams{NQN: s.nqn, Host: host},
		done:   func(sub *wire.Subsystem) bool { return sub != nil && !listed(sub, host) },
		drains: true,
	})
}

func (s *session) forbidAnyHost() error {
	return s.do(effect{
		change: nvmeof.Change{Action: nvmeof.ActionSet, Object: s.object("allow_any_host"), From: "true", To: "false"},
		method: "nvmf_subsystem_allow_any_host",
		params: struct {
			NQN   string `json:"nqn"`
			Allow bool   `json:"allow_any_host"`
		}{NQN: s.nqn},
		done: func(sub *wire.Subsystem) bool { return sub != nil && !sub.AllowAnyHost },
	})
}

func listed(sub *wire.Subsystem, host string) bool {
	return sub != nil && slices.ContainsFunc(sub.Hosts, func(h wire.Host) bool { return h.NQN == host })
}
