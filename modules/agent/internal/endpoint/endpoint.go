// Package endpoint applies spec.endpoints of the node's StorageNode to the addresses that its targets listen on.
//
// The kernel's target and initiator take only addresses. So a name is resolved here, on the storage node, and
// everything after that works with addresses: a host needs no name server to connect. A host of the spec that
// cannot be used takes no volume off the addresses that it is served on.
package endpoint

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"sync"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Addresses are those of the node; inventory.Reader implements it.
type Addresses interface {
	// Portals are those that the agent is configured with.
	Portals(ctx context.Context) inventory.PortalScan
	// TCPPortal is the portal of any address of the node. The error says why there is none.
	TCPPortal(address netip.Addr) (inventory.Portal, error)
}

// Selector chooses the node's portals. It is safe for concurrent use.
type Selector struct {
	// Changed, if set before the first call, is called when other addresses are chosen than before. It must not block.
	Changed func()

	cache     client.Reader
	node      string
	addresses Addresses
	names     *names

	mu sync.Mutex
	// worked has the last addresses of each host that were the node's.
	worked map[v1alpha1.EndpointHost][]netip.Addr
	// chosen is the last choice, for each protocol of the spec.
	chosen map[v1alpha1.EndpointProtocol][]inventory.Portal
	// scan is the one that it was made from.
	scan inventory.PortalScan
	// everChosen are the addresses that the spec has stood for since the agent started.
	everChosen map[netip.Addr]bool
}

// New returns a Selector that reads the StorageNode of this name from the cache.
func New(cache client.Reader, node string, addresses Addresses, resolver Resolver) *Selector {
	return &Selector{cache: cache, node: node, addresses: addresses, names: &names{resolver: resolver}, everChosen: map[netip.Addr]bool{}}
}

// Choice is what spec.endpoints come to.
type Choice struct {
	// Faults say which hosts cannot be used now, and why.
	Faults []string

	scan    inventory.PortalScan
	portals map[v1alpha1.EndpointProtocol][]inventory.Portal
	hosts   map[v1alpha1.EndpointHost][]netip.Addr
}

// Endpoint describes an address that a protocol is served on, under the name that stands for it.
func (c Choice) Endpoint(spec []v1alpha1.EndpointHost, protocol v1alpha1.EndpointProtocol, p v1alpha1.Portal) v1alpha1.Endpoint {
	source := protocol
	if _, own := c.portals[protocol]; !own && protocol == v1alpha1.ProtocolNFS {
		source = v1alpha1.ProtocolNVMeTCP
	}
	address, _ := netip.ParseAddr(p.Address)
	for _, h := range spec {
		if _, err := netip.ParseAddr(h.Host); err != nil && h.Protocol == source && slices.Contains(c.hosts[h], address) {
			return v1alpha1.Endpoint{Protocol: protocol, Host: h.Host, Address: p.Address, Port: p.Port}
		}
	}
	return v1alpha1.Endpoint{Protocol: protocol, Host: p.Address, Port: p.Port}
}

// Portals are those of NVMe/TCP and NVMe/RDMA.
func (s *Selector) Portals(ctx context.Context) inventory.PortalScan {
	return s.Choose(ctx).with(v1alpha1.ProtocolNVMeRDMA, v1alpha1.ProtocolNVMeTCP)
}

// Replaced reports whether the node could serve on an address, and spec.endpoints has chosen others or has given it up.
// It is false for one that is only down.
func (s *Selector) Replaced(p v1alpha1.Portal) bool {
	address, _ := netip.ParseAddr(p.Address)
	s.mu.Lock()
	chosen, scan := s.chosen[p.Transport.Protocol()], s.scan
	if len(chosen) == 0 && s.everChosen[address] {
		chosen = slices.DeleteFunc(slices.Clone(scan.Portals), func(other inventory.Portal) bool { return !carries(other, p.Transport.Protocol()) })
	}
	s.mu.Unlock()
	if len(chosen) == 0 || slices.ContainsFunc(chosen, func(p inventory.Portal) bool { return p.Address == address }) {
		return false
	}
	usable, _ := s.portalsAt(scan, p.Transport.Protocol(), []netip.Addr{address})
	return len(usable) > 0
}

// NFS is a view of a Selector whose TCP portals have the addresses for NFS.
type NFS struct{ Selector *Selector }

// Portals are those of NVMe/TCP, unless the spec has hosts for NFS.
func (n NFS) Portals(ctx context.Context) inventory.PortalScan {
	return n.Selector.Choose(ctx).with(v1alpha1.ProtocolNVMeTCP, v1alpha1.ProtocolNFS)
}

// with is the scan in which the chosen portals of each protocol, in this order, replace those of its network.
func (c Choice) with(protocols ...v1alpha1.EndpointProtocol) inventory.PortalScan {
	scan := c.scan
	for _, protocol := range protocols {
		if chosen, named := c.portals[protocol]; named {
			scan.Portals = append(slices.DeleteFunc(slices.Clone(scan.Portals), func(p inventory.Portal) bool { return carries(p, protocol) }), chosen...)
		}
	}
	return scan
}

func carries(p inventory.Portal, protocol v1alpha1.EndpointProtocol) bool {
	return (p.Fabric == inventory.FabricTCP) != (protocol == v1alpha1.ProtocolNVMeRDMA)
}

// Choose applies the spec to the node's addresses. It waits for the resolver only if a name is new.
func (s *Selector) Choose(ctx context.Context) Choice {
	owner := &v1alpha1.StorageNode{}
	if err := s.cache.Get(ctx, client.ObjectKey{Name: s.node}, owner, client.UnsafeDisableDeepCopy); client.IgnoreNotFound(err) != nil {
		// An incomplete scan leaves every portal as it is.
		return Choice{scan: inventory.PortalScan{Problems: []inventory.Problem{{Source: inventory.SourceAddresses, Subject: "StorageNode " + s.node, Message: err.Error()}}}}
	}
	c := Choice{scan: s.addresses.Portals(ctx), portals: map[v1alpha1.EndpointProtocol][]inventory.Portal{}, hosts: map[v1alpha1.EndpointHost][]netip.Addr{}}
	answers := s.names.lookup(ctx, owner.Spec.Endpoints)
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, h := range owner.Spec.Endpoints {
		s.addHost(&c, owner, h, answers[h.Host])
	}
	for protocol := range c.portals {
		s.keepServing(&c, owner, protocol)
	}
	s.record(c)
	return c
}

// addHost adds the portals of the host's answer, or else those of the last one that worked, also for an earlier agent.
func (s *Selector) addHost(c *Choice, owner *v1alpha1.StorageNode, h v1alpha1.EndpointHost, a answer) {
	portals, err := s.portalsAt(c.scan, h.Protocol, a.addresses)
	if len(portals) > 0 {
		for _, p := range portals {
			c.hosts[h] = append(c.hosts[h], p.Address)
		}
	} else {
		if a.err != nil {
			err = a.err
		}
		c.Faults = append(c.Faults, fmt.Sprintf("spec.endpoints: host %q for %s must stand for an address of this node: %v", h.Host, h.Protocol, err))
		if c.hosts[h] = s.worked[h]; c.hosts[h] == nil {
			c.hosts[h] = published(owner, func(e v1alpha1.Endpoint) bool { return e.Protocol == h.Protocol && e.Host == h.Host })
		}
		portals, _ = s.portalsAt(c.scan, h.Protocol, c.hosts[h])
	}
	all := append(c.portals[h.Protocol], portals...)
	slices.SortFunc(all, func(a, b inventory.Portal) int { return a.Address.Compare(b.Address) })
	c.portals[h.Protocol] = slices.Compact(all)
}

// keepServing leaves a protocol where it is, if none of its hosts has ever worked.
func (s *Selector) keepServing(c *Choice, owner *v1alpha1.StorageNode, protocol v1alpha1.EndpointProtocol) {
	if slices.ContainsFunc(owner.Spec.Endpoints, func(h v1alpha1.EndpointHost) bool { return h.Protocol == protocol && len(c.hosts[h]) > 0 }) {
		return
	}
	if owner.Status.ObservedGeneration == 0 {
		delete(c.portals, protocol) // the StorageNode is new, so the node has served as the agent is configured
		return
	}
	c.portals[protocol], _ = s.portalsAt(c.scan, protocol, published(owner, func(e v1alpha1.Endpoint) bool { return e.Protocol == protocol }))
}

// record keeps a choice for the next one.
func (s *Selector) record(c Choice) {
	changed := len(c.portals) != len(s.chosen)
	for protocol, portals := range c.portals {
		changed = changed || !slices.Equal(portals, s.chosen[protocol])
		for _, p := range portals {
			s.everChosen[p.Address] = true
		}
	}
	s.worked, s.chosen, s.scan = c.hosts, c.portals, c.scan
	if changed && s.Changed != nil {
		s.Changed()
	}
}

// portalsAt returns the portals of those addresses that the node can serve the protocol on. The error says why the
// last of the others is none.
func (s *Selector) portalsAt(scan inventory.PortalScan, protocol v1alpha1.EndpointProtocol, addresses []netip.Addr) (portals []inventory.Portal, refusal error) {
	for _, address := range addresses {
		if i := slices.IndexFunc(scan.Portals, func(p inventory.Portal) bool { return p.Address == address && carries(p, protocol) }); i >= 0 {
			portals = append(portals, scan.Portals[i])
		} else if protocol == v1alpha1.ProtocolNVMeRDMA {
			refusal = fmt.Errorf("no active RDMA port that the agent may use has the address %s", address)
		} else if p, err := s.addresses.TCPPortal(address); err != nil {
			refusal = err
		} else {
			portals = append(portals, p)
		}
	}
	return portals, refusal
}

// published returns the addresses of the wanted endpoints in the status.
func published(owner *v1alpha1.StorageNode, wanted func(v1alpha1.Endpoint) bool) (all []netip.Addr) {
	for _, e := range owner.Status.Endpoints {
		for _, text := range []string{e.Address, e.Host} {
			if address, err := netip.ParseAddr(text); err == nil && wanted(e) {
				all = append(all, address)
			}
		}
	}
	return all
}
