package export

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/nvmeof"
)

// modelName is what initiators read as the model number of every volume.
const modelName = "DISTORT"

func nqn(volume types.UID) string {
	return identity.VolumeNQN(identity.ExternalID(string(volume)))
}

// subsystems derives the volume's own subsystem, and after it the dedicated ones. Nothing in
// them depends on what the target holds now.
func subsystems(v Volume) ([]nvmeof.Subsystem, error) {
	uid := string(v.UID)
	uuid, err := nvmeof.ParseUUID(identity.NamespaceUUID(uid))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrInvalid, err)
	}
	nguid, err := nvmeof.ParseNGUID(strings.ReplaceAll(identity.NamespaceNGUID(uid), "-", ""))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrInvalid, err)
	}
	listeners, err := listeners(v.Portals, v.TLS)
	if err != nil {
		return nil, err
	}
	own := nvmeof.Subsystem{
		NQN:              nqn(v.UID),
		Serial:           identity.SubsystemSerial(uid),
		Model:            modelName,
		Namespaces:       []nvmeof.Namespace{{NSID: identity.NSID, DevicePath: v.DevicePath, UUID: uuid, NGUID: nguid}},
		AllowedHosts:     slices.DeleteFunc(slices.Clone(v.Hosts), func(h string) bool { return slices.Contains(v.Dedicated, h) }),
		Listeners:        listeners,
		SharedNamespaces: len(v.Dedicated) > 0,
		Inaccessible:     v.Standby,
	}
	all := []nvmeof.Subsystem{own}
	for _, host := range v.Dedicated {
		dedicated := own
		dedicated.NQN, dedicated.AllowedHosts = identity.AttachmentNQN(own.NQN, host), []string{host}
		all = append(all, dedicated)
	}
	for i := range all {
		if all[i].Keys, err = keysOf(v, all[i].AllowedHosts); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// keep adds those of the former portals to the listeners that serve the subsystem
// now.
func keep(wanted []nvmeof.Listener, former []v1alpha1.Portal, tls bool, now nvmeof.State) []nvmeof.Listener {
	old, err := listeners(former, tls)
	if err != nil {
		return wanted // they were never listened on
	}
	for _, p := range now.Ports {
		if l, ok := p.Listener(); ok && slices.Contains(old, l) && !slices.Contains(wanted, l) {
			wanted = append(wanted, l)
		}
	}
	return wanted
}

func listeners(portals []v1alpha1.Portal, tls bool) ([]nvmeof.Listener, error) {
	var out []nvmeof.Listener
	for _, p := range portals {
		addr, err := netip.ParseAddr(p.Address)
		if err != nil {
			return nil, fmt.Errorf("%w: portal address: %w", ErrInvalid, err)
		}
		if p.Port < 1 || p.Port > 65535 {
			return nil, fmt.Errorf("%w: portal %s has port %d; it must be from 1 to 65535", ErrInvalid, p.Address, p.Port)
		}
		out = append(out, nvmeof.Listener{Transport: nvmeof.Transport(p.Transport), Address: addr, Port: uint16(p.Port), TLS: tls})
	}
	return out, nil
}
