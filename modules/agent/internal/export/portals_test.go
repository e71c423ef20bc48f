package export_test

import (
	"context"
	"net/netip"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/distort-io/distort/modules/agent/internal/export"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

type portalSource struct{ scan inventory.PortalScan }

func (s *portalSource) Portals(context.Context) inventory.PortalScan { return s.scan }

func TestPortalsOfAnIncompleteScanKeepWhatWasThere(t *testing.T) {
	tcp := func(a string) inventory.Portal {
		return inventory.Portal{Fabric: inventory.FabricTCP, Address: netip.MustParseAddr(a)}
	}
	portal := func(a string) v1alpha1.Portal {
		return v1alpha1.Portal{Transport: v1alpha1.TransportTCP, Address: a, Port: 4420}
	}
	source := &portalSource{}
	portals := export.NewHostPortals(source, 4420, 4421)
	for _, step := range []struct {
		name string
		scan inventory.PortalScan
		want []v1alpha1.Portal
		fail bool
	}{
		{name: "nothing could be read", scan: inventory.PortalScan{Problems: []inventory.Problem{{Subject: "eth0", Message: "no"}}}, fail: true},
		{name: "there is none", scan: inventory.PortalScan{Complete: true}},
		{
			name: "two", scan: inventory.PortalScan{Complete: true, Portals: []inventory.Portal{tcp("10.0.0.2"), tcp("10.0.0.1")}},
			want: []v1alpha1.Portal{portal("10.0.0.1"), portal("10.0.0.2")},
		},
		{
			name: "a scan with errors sees one", scan: inventory.PortalScan{Portals: []inventory.Portal{tcp("10.0.0.2")}},
			want: []v1alpha1.Portal{portal("10.0.0.1"), portal("10.0.0.2")},
		},
		{
			name: "a complete scan sees one", scan: inventory.PortalScan{Complete: true, Portals: []inventory.Portal{tcp("10.0.0.2")}},
			want: []v1alpha1.Portal{portal("10.0.0.2")},
		},
	} {
		source.scan = step.scan
		got, err := portals.On(t.Context(), v1alpha1.TransportTCP)
		if (err != nil) != step.fail {
			t.Errorf("%s: error %v", step.name, err)
		}
		if diff := cmp.Diff(step.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", step.name, diff)
		}
	}
}
