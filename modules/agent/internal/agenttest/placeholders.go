package agenttest

import (
	"fmt"
	"maps"
	"slices"

	"github.com/distort-io/distort/modules/agent/internal/export"
)

// Placeholders makes devices that the node's target can export.
func (n *Node) Placeholders() export.Placeholders { return placeholders{n} }

// Standby lists the geometries of the placeholders that exist, as SIZE/BLOCKSIZE.
func (n *Node) Standby() []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Sorted(maps.Values(n.standby))
}

type placeholders struct{ node *Node }

func (p placeholders) Ensure(name string, size, blockSize int64) (string, error) {
	n, path := p.node, "/dev/placeholder-"+name
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.standby == nil {
		n.standby = map[string]string{}
	}
	if n.standby[name] == "" {
		n.standby[name] = fmt.Sprintf("%d/%d", size, blockSize)
		n.Kernel.AddDevice(path)
	}
	return path, nil
}

func (p placeholders) Remove(name string) error {
	p.node.mu.Lock()
	defer p.node.mu.Unlock()
	delete(p.node.standby, name)
	return nil
}
