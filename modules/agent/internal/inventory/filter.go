package inventory

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
)

// portalFilter is an administrator's choice among the addresses of a transport. A card's
// addresses may include virtual ones that move between nodes. An empty list allows all.
type portalFilter struct {
	interfaces []string
	networks   []netip.Prefix
}

// parsePortalFilter takes an address for the network of that address alone.
func parsePortalFilter(transport string, interfaces, networks []string) (portalFilter, error) {
	var f portalFilter
	for _, name := range interfaces {
		if name = strings.TrimSpace(name); !interfaceName.MatchString(name) {
			return portalFilter{}, fmt.Errorf("%s interface %q: must match %s", transport, name, interfaceName)
		}
		f.interfaces = append(f.interfaces, name)
	}
	for _, text := range networks {
		text = strings.TrimSpace(text)
		network, err := netip.ParsePrefix(text)
		if address, notOne := netip.ParseAddr(text); notOne == nil {
			network, err = address.Prefix(address.BitLen())
		}
		if err != nil {
			return portalFilter{}, fmt.Errorf("%s network %q: must be a CIDR such as 10.0.0.0/24 or fd00::/64", transport, text)
		}
		f.networks = append(f.networks, network)
	}
	return f, nil
}

func (f portalFilter) allows(p Portal) bool {
	return (len(f.interfaces) == 0 || slices.Contains(f.interfaces, p.Interface)) &&
		(len(f.networks) == 0 || slices.ContainsFunc(f.networks, func(n netip.Prefix) bool { return n.Contains(p.Address) }))
}

// narrow drops the portals from this index on that the filter does not allow, and says so
// when that is all of them.
func (s *portalScan) narrow(from int, source Source, f portalFilter) {
	found := len(s.Portals) - from
	s.Portals = append(s.Portals[:from], slices.DeleteFunc(slices.Clone(s.Portals[from:]), func(p Portal) bool { return !f.allows(p) })...)
	if found > 0 && len(s.Portals) == from {
		s.problem(source, "portals", "none of %d addresses is on the chosen interfaces %v and in the chosen networks %v", found, f.interfaces, f.networks)
	}
}
