package export

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/nodekey"
	"github.com/distort-io/distort/modules/nvmeof"
)

const (
	probeNQN  = "nqn.2026-02.io.distort:probe-keys"
	probeHost = "nqn.2026-01.io.distort:probe"
	// refusalAge is how long a target that cannot authenticate is not asked again.
	refusalAge = time.Minute
)

// probed is what a target has answered to CanAuthenticate, and when.
type probed struct {
	at      time.Time
	refusal error
}

// CanAuthenticate implements Authenticator. Neither target tells how it was built, so a subsystem without
// devices and listeners is given keys.
func (t *Target) CanAuthenticate(ctx context.Context) error {
	unlock, err := t.probing.Lock(ctx, probeNQN)
	if err != nil {
		return err
	}
	defer unlock()
	if p := t.probed; p != nil && (p.refusal == nil || time.Since(p.at) < refusalAge) {
		return p.refusal
	}
	_, refusal := t.target.Ensure(ctx, nvmeof.Subsystem{
		NQN: probeNQN, Serial: "probe", AllowedHosts: []string{probeHost},
		Keys: map[string]nvmeof.HostKeys{probeHost: {Host: nvmeof.NewSecret(), Controller: nvmeof.NewSecret()}},
	})
	_, err = t.target.Remove(ctx, probeNQN)
	if err != nil || refusal != nil && !errors.Is(refusal, nvmeof.ErrUnsupported) {
		return fmt.Errorf("find out whether the target authenticates: %s", errors.Join(refusal, err)) //nolint:errorlint // it is never final
	}
	if refusal != nil {
		refusal = fmt.Errorf("%w: %w", ErrCannotAuthenticate, refusal)
	}
	t.probed = &probed{time.Now(), refusal}
	return refusal
}

// keysOf are the keys of these hosts of the volume.
func keysOf(v Volume, hosts []string) (map[string]nvmeof.HostKeys, error) {
	all := map[string]nvmeof.HostKeys{}
	for _, host := range hosts {
		secrets, has := v.Keys[host]
		if !has {
			continue
		}
		own, err := nvmeof.ParseSecret(secrets.Host())
		controller, other := nvmeof.ParseSecret(secrets.Controller())
		if err := errors.Join(err, other); err != nil {
			return nil, fmt.Errorf("%w: %w", ErrInvalid, err)
		}
		all[host] = nvmeof.HostKeys{Host: own, Controller: controller}
	}
	return all, nil
}

// WithKeyring lets the kernel's target export over TLS.
func (t *Target) WithKeyring(ring nodekey.Keyring) *Target {
	t.keyring = ring
	return t
}

// syncPSKs gives the kernel the TLS keys of the volume's hosts, and no others of the volume.
func (t *Target) syncPSKs(v Volume, wanted []nvmeof.Subsystem) error {
	if !v.TLS {
		return nil
	}
	if t.keyring == nil {
		return fmt.Errorf("%w: TLS over backend %s", ErrUnsupported, t.name)
	}
	var psks []nodekey.PSK
	for _, s := range wanted {
		for host := range s.Keys {
			psks = append(psks, v.Keys[host].PSK(host, s.NQN))
		}
	}
	return nodekey.SyncPSKs(t.keyring, psks, func(_, subsystem string) bool {
		volume, _ := identity.VolumeNQNOf(subsystem)
		return volume == nqn(v.UID)
	})
}

// dropPSKs removes the TLS key of a host of the volume; with an empty host, those of all.
func (t *Target) dropPSKs(volumeNQN, hostNQN string) error {
	if t.keyring == nil {
		return nil
	}
	return nodekey.SyncPSKs(t.keyring, nil, func(host, subsystem string) bool {
		volume, _ := identity.VolumeNQNOf(subsystem)
		return volume == volumeNQN && (hostNQN == "" || host == hostNQN)
	})
}
