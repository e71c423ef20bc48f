package standin

import (
	"context"
	"fmt"
	"net/netip"

	"github.com/distort-io/distort/e2e/internal/lab/layout"
)

// nextNetwork returns an address and the name of a network namespace for a pod. The caller holds the mutex.
func (n *node) nextNetwork() (address, name string) {
	n.networks++
	name = fmt.Sprint("pod", n.networks)
	if n.Bridge != "" {
		return layout.ControllerAddress(n.networks), name
	}
	const first, count = 2, 240
	octets := n.PodCIDR.Addr().As4()
	octets[3] = byte(first + n.networks%count)
	return netip.AddrFrom4(octets).String(), name
}

func (p *pod) networkFile() string {
	if p.network == "" {
		return ""
	}
	return "/run/netns/" + p.network
}

const (
	bridgedNetwork = `ip netns add "$1"
ip link add "$1" master "$2" up type veth peer name eth0 netns "$1"
nsenter --net="/run/netns/$1" sh -ec 'ip addr add "$0" dev eth0; ip link set eth0 up; ip link set lo up' "$3"`
	// udev would later change a MAC address that was not given.
	routedNetwork = `echo 1 >/proc/sys/net/ipv4/ip_forward
printf '%s\n' "netns add $1" "link add $1 address 02:77:00:00:00:01 up type veth peer name eth0 netns $1" "route replace $2 dev $1" | ip -batch -
printf '%s\n' "link set lo up" "link set eth0 up" "addr add $2/32 dev eth0" "route add default via $3 dev eth0 onlink" |
	nsenter --net="/run/netns/$1" ip -batch -`
)

// createNetwork gives the pod its own, since the controllers all listen on the same ports, and so do the NFS servers.
func (p *pod) createNetwork(boot context.Context) error {
	if err := p.deleteNetwork(boot); err != nil || p.network == "" {
		return err
	}
	command := []string{"sh", "-ec", routedNetwork, "sh", p.network, p.address, p.node.Address}
	if p.node.Bridge != "" {
		command = []string{"sh", "-ec", bridgedNetwork, "sh", p.network, p.node.Bridge, fmt.Sprintf("%s/%d", p.address, layout.PrefixLength)}
	}
	_, err := p.node.Guest.Output(boot, command...)
	return err
}

func (p *pod) deleteNetwork(boot context.Context) error {
	if p.network == "" {
		return nil
	}
	_, err := p.node.Guest.Output(boot, "sh", "-ec", `[ ! -e "/run/netns/$1" ] || ip netns delete "$1"`, "sh", p.network)
	return err
}
