package nvmet

import (
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
)

// The IDs of this package's ports. An agent takes the lowest IDs that are free.
const firstPortID, lastPortID = 65000, 65031

// port is the directory of one, which may not exist. All subsystems with the same portal share it.
type port string

func (p port) link(nqn string) string { return filepath.Join(string(p), "subsystems", nqn) }

func (p port) unused() bool { return len(list(p.link(""))) == 0 }

// portal is zero for a port that has no valid address.
func (p port) portal() initiator.Portal {
	address, noAddress := netip.ParseAddr(read(filepath.Join(string(p), "addr_traddr")))
	number, noNumber := strconv.ParseUint(read(filepath.Join(string(p), "addr_trsvcid")), 10, 16)
	if noAddress != nil || noNumber != nil {
		return initiator.Portal{}
	}
	return initiator.Portal{Transport: initiator.TCP, Address: address, Port: uint16(number)}
}

func ownPorts(root string) (all []port) {
	for id := firstPortID; id <= lastPortID; id++ {
		all = append(all, port(filepath.Join(root, "ports", strconv.Itoa(id))))
	}
	return all
}

// ports returns those that serve the subsystem.
func (s subsystem) ports() []port {
	return slices.DeleteFunc(ownPorts(s.root), func(p port) bool { return !exists(p.link(s.nqn)) })
}

func (s subsystem) listen(portal initiator.Portal, tls bool) error {
	all := ownPorts(s.root)
	if i := slices.IndexFunc(all, func(p port) bool { return !p.unused() && p.portal() == portal }); i >= 0 {
		return os.Symlink(s.path(), all[i].link(s.nqn))
	}
	i := slices.IndexFunc(all, port.unused)
	if i < 0 {
		return fmt.Errorf("listen on %s: the port IDs %d to %d of the kernel's target are taken", portal, firstPortID, lastPortID)
	}
	err := all[i].recreate(portal, tls)
	if err == nil {
		err = os.Symlink(s.path(), all[i].link(s.nqn))
	}
	if err != nil {
		return fmt.Errorf("listen on %s: %w", portal, errors.Join(err, os.Remove(string(all[i]))))
	}
	return nil
}

// recreate is for a port that is unused. A process that was killed may have left it with a part of its attributes.
func (p port) recreate(portal initiator.Portal, tls bool) error {
	if exists(string(p)) {
		if err := os.Remove(string(p)); err != nil {
			return err
		}
	}
	family := "ipv4"
	if portal.Address.Is6() {
		family = "ipv6"
	}
	attributes := []attribute{
		{"addr_trtype", "tcp"}, {"addr_adrfam", family}, {"addr_traddr", portal.Address.String()}, {"addr_trsvcid", strconv.Itoa(int(portal.Port))},
	}
	if tls {
		attributes = append(attributes, attribute{"addr_tsas", "tls1.3"}, attribute{"addr_treq", "required"})
	}
	return create(string(p), attributes...)
}

func (s subsystem) leavePorts() error {
	for _, p := range s.ports() {
		if err := os.Remove(p.link(s.nqn)); err != nil {
			return err
		}
		if p.unused() {
			if err := os.Remove(string(p)); err != nil {
				return err
			}
		}
	}
	return nil
}
