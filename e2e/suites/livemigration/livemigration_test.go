// Package livemigration moves the users of raw volumes with replicas between nodes, while they write.
package livemigration

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// The storage nodes. Replicas are on the first two.
const first, second, third = world.Storage, "storage-2", "storage-3"

// relaySubsystems matches the subsystems through which a holder serves second nodes.
const relaySubsystems = "/sys/kernel/config/nvmet/subsystems/*:relay-*"

// listRelays prints a node's subsystems and connections of relays.
const listRelays = "ls -d " + relaySubsystems + " 2>/dev/null || true; grep -ls :relay- /sys/class/nvme/*/subsysnqn || true"

// plainClass has no replicas. Its keep-alive leaves an emulated guest time to authenticate.
func plainClass(b suite.Backend) labels.Set {
	return labels.Merge(b.Class("tcp", ""), labels.Set{"allow-multi-writer": "true", "keep-alive-tmo": "15"})
}

func replicatedClass(b suite.Backend, more labels.Set) labels.Set {
	replicas := labels.Set{"replicas": "2", "node-selector": "kubernetes.io/hostname!=" + third}
	return labels.Merge(labels.Merge(plainClass(b), replicas), more)
}

// create creates a raw volume with ReadWriteMany.
func create(w *world.World, name, size string, class labels.Set) *world.Volume {
	w.T.Helper()
	return w.Bound(w.Request(flow.Claim{Name: name, Size: size, Block: true, AccessMode: corev1.ReadWriteMany}, class))
}

// podName is that of no earlier run, whose logs the lab still has.
func podName(v *world.Volume, number int) string {
	return fmt.Sprintf("%s-%.4s-%d", v.Claim, strings.TrimPrefix(v.Volume, "pvc-"), number)
}

func otherConsumer(node string) string {
	if node == world.NodeA {
		return world.NodeB
	}
	return world.NodeA
}

func heldBy(m *v1alpha1.VolumeMirror, node string) bool {
	holder := m.Status.Holder
	return holder != nil && holder.NodeID == node && !holder.Releasing
}

func awaitHolder(w *world.World, v *world.Volume, node string) {
	w.T.Helper()
	w.Await(v, "is held by "+node, func(m *v1alpha1.VolumeMirror) bool { return heldBy(m, node) && m.Status.Open })
}

// awaitRelay waits until a second node reaches the volume through the holder.
func awaitRelay(w *world.World, v *world.Volume) {
	w.T.Helper()
	w.Await(v, "is relayed", func(m *v1alpha1.VolumeMirror) bool {
		request := m.Status.RelayRequest
		return m.Status.Relay != nil && request != nil && request.Connected
	})
}

// awaitOnlyUser waits until one node has the volume, and nothing is left of a relay.
func awaitOnlyUser(w *world.World, v *world.Volume, node string) {
	w.T.Helper()
	awaitHolder(w, v, node)
	w.Await(v, "has no second node", func(m *v1alpha1.VolumeMirror) bool {
		return m.Status.SecondNode == nil && m.Status.RelayRequest == nil && m.Status.Relay == nil
	})
	for _, n := range w.Lab.Nodes() {
		w.Until("no relay is left on "+n.Name, n.Name, listRelays, "")
	}
}

// replicas returns those of a volume when all are current.
func replicas(w *world.World, v *world.Volume) []v1alpha1.Replica {
	w.T.Helper()
	w.Await(v, "has all its replicas", flow.Replicated)
	return v.Mirror.Status.Replicas
}

// mustNotHaveRebuilt checks that each replica has been current all the time.
func mustNotHaveRebuilt(w *world.World, v *world.Volume, before []v1alpha1.Replica) {
	w.T.Helper()
	unchanged := func(a, b v1alpha1.Replica) bool { return a.Name == b.Name && a.Since.Equal(&b.Since) }
	if now := replicas(w, v); !slices.EqualFunc(before, now, unchanged) {
		w.T.Errorf("%s was rebuilt: its replicas were %+v, and are %+v", v.Claim, before, now)
	}
}
