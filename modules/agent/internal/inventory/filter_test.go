package inventory

import (
	"net/netip"
	"slices"
	"strings"
	"testing"
)

func TestAnAdministratorChoosesPortalsByInterfaceAndNetwork(t *testing.T) {
	all := []Portal{
		{Interface: "ens1", Address: netip.MustParseAddr("10.0.0.5")},
		{Interface: "ens1", Address: netip.MustParseAddr("192.168.9.9")},
		{Interface: "ens2", Address: netip.MustParseAddr("10.0.1.5")},
		{Interface: "ens2", Address: netip.MustParseAddr("fd00::5")},
	}
	for name, c := range map[string]struct{ interfaces, networks, want []string }{
		"nothing chosen":      {want: []string{"10.0.0.5", "192.168.9.9", "10.0.1.5", "fd00::5"}},
		"an interface":        {interfaces: []string{" ens2"}, want: []string{"10.0.1.5", "fd00::5"}},
		"networks":            {networks: []string{"10.0.0.0/16", " FD00::/64"}, want: []string{"10.0.0.5", "10.0.1.5", "fd00::5"}},
		"both, and host bits": {interfaces: []string{"ens1"}, networks: []string{"10.0.0.1/8"}, want: []string{"10.0.0.5"}},
		"a bare address":      {networks: []string{"10.0.1.5"}, want: []string{"10.0.1.5"}},
		"nothing is left":     {interfaces: []string{"ib0"}},
	} {
		f, err := parsePortalFilter("RDMA", c.interfaces, c.networks)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		s := &portalScan{PortalScan{Portals: slices.Clone(all)}}
		s.narrow(0, SourceRDMA, f)
		var got []string
		for _, p := range s.Portals {
			got = append(got, p.Address.String())
		}
		if !slices.Equal(got, c.want) || (len(s.Problems) > 0) != (len(c.want) == 0) {
			t.Errorf("%s: %v with problems %v, want %v", name, got, s.Problems, c.want)
		}
	}
	if _, err := parsePortalFilter("RDMA", nil, []string{"10.0.0.0/33"}); err == nil || !strings.Contains(err.Error(), `RDMA network "10.0.0.0/33": must be a CIDR`) {
		t.Errorf("a bad network: %v", err)
	}
}
