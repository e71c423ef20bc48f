package kernel

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"syscall"

	"github.com/distort-io/distort/modules/nvmeof"
)

// dhGroup keeps a recorded exchange from being used to guess the key.
const dhGroup = "ffdhe2048"

// hostKeys are the secrets of a host as configfs has them; empty means none.
type hostKeys struct{ host, controller string }

func keysOf(want nvmeof.Subsystem) map[string]hostKeys {
	all := map[string]hostKeys{}
	for host, k := range want.Keys {
		all[host] = hostKeys{k.Host.Reveal(), k.Controller.Reveal()}
	}
	return all
}

func (r *reader) hostKeys(host string) (k hostKeys) {
	if k.host = r.optional(join("hosts", host, "dhchap_key")); k.host != "" {
		k.controller = r.optional(join("hosts", host, "dhchap_ctrl_key"))
	}
	return k
}

// readKeys reads those of the allowed hosts.
func (t *Target) readKeys(sub *subsystem) error {
	states := map[string]nvmeof.KeyState{}
	sub.keys = map[string]hostKeys{}
	for _, host := range sub.AllowedHosts {
		r := reader{from: t.fs}
		switch k := r.hostKeys(host); {
		case errors.Is(r.err, fs.ErrPermission):
			states[host] = nvmeof.KeyState{Host: nvmeof.UnknownFingerprint}
		case r.err != nil:
			return r.err
		case k.host != "":
			sub.keys[host] = k
			states[host] = nvmeof.KeyState{Host: nvmeof.FingerprintOf(k.host), Controller: nvmeof.FingerprintOf(k.controller)}
		}
	}
	if len(states) > 0 {
		sub.Keys = states
	}
	return nil
}

// setKeys writes the host's own key last: once that is there, all is.
func (s *session) setKeys(host string, want hostKeys) error {
	r, dir := reader{from: s.t.fs}, join("hosts", host)
	if have := r.hostKeys(host); r.err != nil || have == want {
		return r.err
	}
	private, ok := s.t.fs.(PrivateFS)
	if !ok {
		return fmt.Errorf("%w: keys need an FS that is a PrivateFS", nvmeof.ErrUnsupported)
	}
	group, controller := r.attr(join(dir, "dhchap_dhgroup")), r.attr(join(dir, "dhchap_ctrl_key"))
	if errors.Is(r.err, fs.ErrNotExist) {
		return fmt.Errorf("%w: authentication needs Linux 6.0 or later with CONFIG_NVME_TARGET_AUTH", nvmeof.ErrUnsupported)
	} else if r.err != nil {
		return r.err
	}
	if err := s.effect(nvmeof.Change{Action: nvmeof.ActionSet, Object: dir, To: "private"}, func() error { return private.MakePrivate(dir) }); err != nil {
		return err
	}
	if err := s.set(join(dir, "dhchap_dhgroup"), group, dhGroup); errors.Is(err, syscall.EINVAL) {
		return fmt.Errorf("%w: the kernel lacks the Diffie-Hellman group: %w", nvmeof.ErrUnsupported, err)
	} else if err != nil {
		return err
	}
	if controller != want.controller {
		if err := s.writeSecret(join(dir, "dhchap_ctrl_key"), want.controller); err != nil {
			return err
		}
	}
	return s.writeSecret(join(dir, "dhchap_key"), want.host)
}

// writeSecret reports the change without the secret. The kernel takes a NUL byte for "none".
func (s *session) writeSecret(path, secret string) error {
	return s.effect(nvmeof.Change{Action: nvmeof.ActionSet, Object: path, To: nvmeof.Secret{}.String()}, func() error {
		return s.t.fs.WriteFile(path, []byte(cmp.Or(secret, "\x00")))
	})
}

// hasForeignKey reports whether somebody else has given the host a key.
func (t *Target) hasForeignKey(host string) (bool, error) {
	r := reader{from: t.fs}
	if key := r.optional(join("hosts", host, "dhchap_key")); r.err != nil || key == "" {
		return false, r.err
	}
	private, ok := t.fs.(PrivateFS)
	if !ok {
		return true, nil
	}
	ours, err := private.IsPrivate(join("hosts", host))
	return !ours, err
}
