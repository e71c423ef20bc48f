package standin

import (
	"context"
	"fmt"

	"github.com/distort-io/distort/e2e/internal/lab/layout"
)

// nextNetwork returns an address and the name of a network namespace for a pod. The caller holds the mutex.
func (n *node) nextNetwork() (address, name string) {
	n.networks++
	return layout.ControllerAddress(n.networks), fmt.Sprint("pod", n.networks)
}

func (p *pod) networkFile() string {
	if p.network == "" {
		return ""
	}
	return "/run/netns/" + p.network
}

// createNetwork gives the pod a port of the bridge, since the controllers all listen on the same ports.
func (p *pod) createNetwork(boot context.Context) error {
	const script = `ip netns add "$1"
ip link add "$1" master "$2" up type veth peer name eth0 netns "$1"
nsenter --net="/run/netns/$1" sh -ec 'ip addr add "$0" dev eth0; ip link set eth0 up; ip link set lo up' "$3"`
	if err := p.deleteNetwork(boot); err != nil || p.network == "" {
		return err
	}
	_, err := p.node.Guest.Output(boot, "sh", "-ec", script, "sh", p.network, p.node.Bridge, fmt.Sprintf("%s/%d", p.address, layout.PrefixLength))
	return err
}

func (p *pod) deleteNetwork(boot context.Context) error {
	if p.network == "" {
		return nil
	}
	_, err := p.node.Guest.Output(boot, "sh", "-ec", `[ ! -e "/run/netns/$1" ] || ip netns delete "$1"`, "sh", p.network)
	return err
}
