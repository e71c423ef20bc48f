package conformance

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/suite"
)

// Eight subsystems on a port of their own. Leaving the port ends a subsystem's connections.
const (
	churnNames = `cd /sys/kernel/config/nvmet; port=ports/900; all=$(for i in 1 2 3 4 5 6 7 8; do echo nqn.2026-02.io.distort:churn-$i; done)
`
	churnSetUp = churnNames + `mkdir $port; echo tcp >$port/addr_trtype; echo ipv4 >$port/addr_adrfam; echo $1 >$port/addr_traddr; echo 14430 >$port/addr_trsvcid
for s in $all; do mkdir subsystems/$s; echo 1 >subsystems/$s/attr_allow_any_host; ln -s $PWD/subsystems/$s $port/subsystems/$s; done`
	churnLosePaths = churnNames + `while [ ! -e /run/churn-done ]; do
for s in $all; do rm $port/subsystems/$s; ln -s $PWD/subsystems/$s $port/subsystems/$s; sleep 1; done; done`
	churnTearDown = churnNames + `rm -f /run/churn-done $port/subsystems/*; rmdir $port; for s in $all; do rmdir subsystems/$s; done`
)

// TestInitiatorChurn connects and disconnects a thousand times, eight at a time, beside health
// checks and lost paths.
func TestInitiatorChurn(t *testing.T) {
	l := suite.Open(t)
	target := suite.Guest(t, l, storageNode)
	node, err := layout.Find(storageNode)
	suite.Must(t, err)
	output(t, target, "sh", "-ec", churnSetUp, "sh", node.Address())
	losing := make(chan error, 1)
	go func() {
		_, err := target.Output(context.WithoutCancel(t.Context()), "sh", "-ec", churnLosePaths)
		losing <- err
	}()
	t.Cleanup(func() {
		cleanUp(t, target, "touch", "/run/churn-done")
		if err := <-losing; err != nil {
			t.Errorf("paths were not lost all the time: %v", err)
		}
		cleanUp(t, target, "sh", "-ec", churnTearDown)
	})
	var subsystems []string
	for i := range 8 {
		subsystems = append(subsystems, fmt.Sprintf("nqn.2026-02.io.distort:churn-%d=tcp://%s:14430", i+1, node.Address()))
	}
	suite.RunInGuest(t, suite.Guest(t, l, layout.Consumers()[0]), suite.Program{
		Module: "csi", Package: "./internal/node/host/initiator", Run: "^TestChurnOnTheRunningKernel$", Passes: []string{"TestChurnOnTheRunningKernel"},
		Env: []string{"DISTORT_TEST_CHURN=" + strings.Join(subsystems, " ")},
	})
	suite.Must(t, l.Panicked())
}
