package restore

import (
	"testing"

	storagev1 "k8s.io/api/storage/v1"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/install"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

// The target is in a network of its own, so that Kubernetes still reaches the node.
func TestAStorageNodeGetsAnotherAddress(t *testing.T) {
	const consumer, before, after = "10.77.1.11/24 dev eth0", "10.77.1.10/24 dev eth0", "10.77.1.20/24 dev eth0"
	s, ctx := &story{World: world.Open(t, "e2e-address"), sums: map[string]string{}}, t.Context()
	s.On(nodeA, "ip addr add "+consumer)
	s.On(storage, "ip addr add "+before)
	suite.Upgrade(t, s.Lab, install.Chart{Values: []string{"agent.tcpInterface=eth0", "agent.tcpCIDRs={10.77.1.0/24}"}})
	s.Claim(layout.Drives()[0])
	v := s.create(flow.Claim{Name: "partition"}, "partition")
	s.Start(nodeA, v)
	s.write(v)

	s.On(storage, "ip addr del "+before+"; ip addr add "+after)
	s.block(v)
	_, err := s.WaitEvent(ctx, "NVMePartition", s.Bound(v).Partition.Name, "AddressChanged", "served at 10.77.1.20", "delete its VolumeAttachments")
	s.Must(err)
	s.write(v) // the running pod follows
	s.Must(s.Client().DeleteAllOf(ctx, &storagev1.VolumeAttachment{}))
	s.restart(v)
	s.write(v)

	s.Finish(v)
	s.On(nodeA, "ip addr del "+consumer)
	s.On(storage, "ip addr del "+after)
	suite.Upgrade(t, s.Lab, install.Chart{})
}
