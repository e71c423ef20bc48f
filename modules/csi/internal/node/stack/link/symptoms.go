package link

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/gate"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// Survey is one reading of all links of the node.
type Survey struct {
	node *Node
	// paths are by host NQN.
	paths   map[string][]initiator.Path
	Devices devmapper.Devices
}

// Survey returns what it could read, also beside an error.
func (n *Node) Survey() (Survey, error) {
	paths, noPaths := n.Initiator.Paths(identity.IsHostNQN)
	devices, noDevices := n.Mapper.Survey(Prefix, gate.Prefix)
	s := Survey{node: n, paths: make(map[string][]initiator.Path, len(paths)), Devices: devices}
	for _, p := range paths {
		s.paths[p.HostNQN] = append(s.paths[p.HostNQN], p)
	}
	return s, errors.Join(noPaths, noDevices)
}

// Direct returns a text that is empty while the link of a plain volume looks well, and changes when the link does.
func (s Survey) Direct(uid, hostNQN string) string {
	prefix := PrefixOf(uid)
	text := symptoms(s.pathsOf(hostNQN), s.Devices.With(prefix))
	if seen, _ := s.node.retries.Load(prefix); seen.retries > 0 {
		text += ", retrying" // until a repair has seen it succeed, or else later errors would add to the count
	}
	return text
}

// Leg returns such a text for a leg, its queue, and whether it has both that and a path that serves.
func (s Survey) Leg(leg record.Leg) (string, devmapper.Device, bool) {
	paths, queues := s.pathsOf(leg.HostNQN), s.Devices.With(legPrefix(leg))
	text, serves := symptoms(paths, queues), false
	for _, p := range paths {
		if s.node.Initiator.Serves(p) {
			serves = true
		} else if p.Live() {
			text += ", on standby"
		}
	}
	if i := slices.IndexFunc(queues, devmapper.Device.Works); i >= 0 {
		return text, queues[i], serves
	}
	return text, devmapper.Device{}, false
}

func (s Survey) pathsOf(hostNQN string) []initiator.Path {
	if hostNQN == "" {
		hostNQN = identity.HostNQN(s.node.NodeID)
	}
	return s.paths[hostNQN]
}

func symptoms(paths []initiator.Path, queues devmapper.Devices) string {
	var found []string
	for _, p := range paths {
		if !p.Live() {
			found = append(found, p.Controller)
		}
	}
	if len(found) == len(paths) {
		found = append(found, "no live path")
	}
	for _, d := range queues {
		if d.Target == devmapper.Multipath && (d.FailedPaths > 0 || !d.Queueing) {
			found = append(found, fmt.Sprintf("%s has %d failed paths", d.Node(), d.FailedPaths))
		}
	}
	return strings.Join(found, ", ")
}
