package lab

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/distort-io/distort/e2e/internal/lab/controlplane"
	"github.com/distort-io/distort/e2e/internal/lab/guest"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
)

// Rebuild cuts the power of the whole cluster, wipes etcd and starts again. The guests keep their disks
// and drives. It returns when every node is Ready; nothing is installed.
func (l *Lab) Rebuild(ctx context.Context) error {
	rec, err := l.open()
	if err != nil {
		return err
	}
	nodes := l.Nodes()
	for _, node := range nodes {
		if err := l.PowerOff(ctx, node.Name); err != nil {
			return err
		}
	}
	for _, name := range slices.Backward(append(controlplane.Names(), hostNode, StandInCommand)) {
		if err := l.table.Stop(ctx, rec.state.Processes[name], stopGrace); err != nil {
			return err
		}
	}
	failures := make([]error, len(nodes))
	var group sync.WaitGroup
	for i, node := range nodes {
		machine := guest.In(l.guestDir(node.Name), node, l.guestFiles(rec.state))
		group.Go(func() { failures[i] = l.boot(ctx, rec, machine) })
	}
	err = l.controlPlane(rec, prepare.StepEnvtest).StartEmpty(ctx, l.credentialsDir())
	if group.Wait(); err != nil || errors.Join(failures...) != nil {
		return errors.Join(append(failures, err)...)
	}
	return l.joinNodes(ctx, newClock(l.out), rec)
}
