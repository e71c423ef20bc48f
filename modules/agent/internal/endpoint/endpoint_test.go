package endpoint

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"sync"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const tcp, rdma, nfs = v1alpha1.ProtocolNVMeTCP, v1alpha1.ProtocolNVMeRDMA, v1alpha1.ProtocolNFS

// node has the addresses 10.0.0.0/24, serves TCP on the first, and has two RDMA ports.
type node struct {
	client.Reader
	owner v1alpha1.StorageNode

	mu      sync.Mutex
	zone    map[string]string
	queries int
}

func (n *node) Get(_ context.Context, _ client.ObjectKey, o client.Object, _ ...client.GetOption) error {
	n.owner.DeepCopyInto(o.(*v1alpha1.StorageNode))
	return nil
}

func (*node) Portals(context.Context) inventory.PortalScan {
	return inventory.PortalScan{Complete: true, Portals: []inventory.Portal{
		{Fabric: inventory.FabricRoCEv2, Address: netip.MustParseAddr("10.0.0.8")},
		{Fabric: inventory.FabricRoCEv2, Address: netip.MustParseAddr("10.0.0.9")},
		{Fabric: inventory.FabricTCP, Address: netip.MustParseAddr("10.0.0.1")},
	}}
}

func (*node) TCPPortal(a netip.Addr) (inventory.Portal, error) {
	if !netip.MustParsePrefix("10.0.0.0/24").Contains(a) {
		return inventory.Portal{}, fmt.Errorf("no interface has the address %s", a)
	}
	return inventory.Portal{Fabric: inventory.FabricTCP, Address: a}, nil
}

func (n *node) LookupNetIP(_ context.Context, _, host string) (all []netip.Addr, _ error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.queries++; n.zone[host] == "" {
		return nil, &net.DNSError{Err: "no such host", Name: host, IsNotFound: true}
	}
	for text := range strings.FieldsSeq(n.zone[host]) {
		all = append(all, netip.MustParseAddr(text))
	}
	return all, nil
}

func (n *node) agent() *Selector { return New(n, "a", n, n) }

// served lists the last bytes of the addresses of RDMA, TCP and NFS.
func served(t *testing.T, s *Selector) string {
	on := func(scan inventory.PortalScan, protocol v1alpha1.EndpointProtocol) (last []int) {
		for _, p := range scan.Portals {
			if carries(p, protocol) {
				last = append(last, int(p.Address.As4()[3]))
			}
		}
		return last
	}
	return fmt.Sprint(on(s.Portals(t.Context()), rdma), on(s.Portals(t.Context()), tcp), on(NFS{s}.Portals(t.Context()), nfs))
}

func TestOnlyAnAddressThatWorksAndIsNotChosenIsReplaced(t *testing.T) {
	n := &node{}
	s := n.agent()
	for step, spec := range [][]v1alpha1.EndpointHost{nil, {{Protocol: tcp, Host: "10.0.0.2"}}, nil} {
		n.owner.Spec.Endpoints = spec
		s.Choose(t.Context())
		for address, want := range map[string]bool{"10.0.0.1": step == 1, "10.0.0.2": step == 2, "10.0.1.1": false} {
			if got := s.Replaced(v1alpha1.Portal{Transport: v1alpha1.TransportTCP, Address: address}); got != want {
				t.Errorf("with %v, %s: %t", spec, address, got)
			}
		}
	}
}

func TestHostsChooseAddresses(t *testing.T) {
	type hosts = []v1alpha1.EndpointHost
	host := func(protocol v1alpha1.EndpointProtocol, host string) v1alpha1.EndpointHost {
		return v1alpha1.EndpointHost{Protocol: protocol, Host: host}
	}
	before := []v1alpha1.Endpoint{{Protocol: tcp, Host: "old", Address: "10.0.0.5"}, {Protocol: tcp, Host: "10.0.0.6"}}
	for name, c := range map[string]struct {
		spec        hosts
		status      []v1alpha1.Endpoint
		want, fault string
	}{
		"none":                             {want: "[8 9] [1] [1]"},
		"NFS follows TCP":                  {spec: hosts{host(tcp, "two")}, want: "[8 9] [2] [2]"},
		"each protocol has its own":        {spec: hosts{host(rdma, "nine"), host(tcp, "two"), host(nfs, "10.0.0.3")}, want: "[9] [2] [3]"},
		"a name that nodes share":          {spec: hosts{host(tcp, "all"), host(tcp, "two")}, want: "[8 9] [2 4] [2 4]"},
		"one of two names has no answer":   {spec: hosts{host(tcp, "two"), host(tcp, "typo")}, want: "[8 9] [2] [2]", fault: `host "typo" for nvme-tcp`},
		"a new StorageNode has a typo":     {spec: hosts{host(tcp, "typo")}, want: "[8 9] [1] [1]", fault: "no such host"},
		"a name is replaced by a typo":     {spec: hosts{host(tcp, "typo")}, status: before, want: "[8 9] [5 6] [5 6]", fault: "no such host"},
		"a restart without a name server":  {spec: hosts{host(tcp, "old"), host(tcp, "two")}, status: before, want: "[8 9] [2 5] [2 5]", fault: `"old"`},
		"the address of another node":      {spec: hosts{host(tcp, "other")}, want: "[8 9] [1] [1]", fault: "no interface has the address 10.0.1.1"},
		"an address without an RDMA port":  {spec: hosts{host(rdma, "two")}, want: "[8 9] [1] [1]", fault: "no active RDMA port"},
		"no other network is opened later": {spec: hosts{host(rdma, "two")}, status: before, want: "[] [1] [1]", fault: "no active RDMA port"},
	} {
		t.Run(name, func(t *testing.T) {
			n := &node{zone: map[string]string{"two": "::ffff:10.0.0.2", "nine": "10.0.0.9", "other": "10.0.1.1", "all": "10.0.0.4 10.0.1.1 10.0.0.2"}}
			n.owner.Spec.Endpoints, n.owner.Status.Endpoints, n.owner.Status.ObservedGeneration = c.spec, c.status, int64(len(c.status))
			s := n.agent()
			if got := served(t, s); got != c.want {
				t.Errorf("served on %s, want %s", got, c.want)
			}
			if faults := strings.Join(s.Choose(t.Context()).Faults, "; "); !strings.Contains(faults, c.fault) || (faults == "") != (c.fault == "") {
				t.Errorf("the faults are %q, want %q", faults, c.fault)
			}
		})
	}
}

func TestPortalsFollowAnAnswerAndOutliveItsLoss(t *testing.T) {
	n := &node{zone: map[string]string{"a.example": "10.0.0.2"}}
	n.owner.Spec.Endpoints = []v1alpha1.EndpointHost{{Protocol: tcp, Host: "a.example"}}
	s, changed := n.agent(), false
	s.Changed = func() { changed = true }
	if got := served(t, s); got != "[8 9] [2] [2]" || n.queries != 1 {
		t.Fatalf("served on %s after %d queries", got, n.queries)
	}
	for _, step := range []struct {
		answer, want   string
		changes, fails bool
	}{
		{"10.0.0.3", "[8 9] [3] [3]", true, false},
		{"", "[8 9] [3] [3]", false, true},
		{"10.0.1.1", "[8 9] [3] [3]", false, true},
		{"10.0.0.3", "[8 9] [3] [3]", false, false},
	} {
		n.zone["a.example"], changed = step.answer, false
		s.Refresh(t.Context())
		choice := s.Choose(t.Context())
		if got := served(t, s); got != step.want || changed != step.changes || (len(choice.Faults) > 0) != step.fails {
			t.Errorf("with the answer %q: served on %s, changed %t, faults %q", step.answer, got, changed, choice.Faults)
		}
		want := v1alpha1.Endpoint{Protocol: nfs, Host: "a.example", Address: "10.0.0.3", Port: 2049}
		if got := choice.Endpoint(n.owner.Spec.Endpoints, nfs, v1alpha1.Portal{Address: "10.0.0.3", Port: 2049}); got != want {
			t.Errorf("with the answer %q the endpoint is %+v", step.answer, got)
		}
	}
}
