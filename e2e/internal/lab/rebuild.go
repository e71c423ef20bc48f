package lab

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"syscall"

	"github.com/distort-io/distort/e2e/internal/lab/controlplane"
	"github.com/distort-io/distort/e2e/internal/lab/guest"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
)

// Rebuild cuts the power of the whole cluster, wipes etcd and starts again. The guests keep their disks
// and drives. It returns when every node is Ready; nothing is installed.
func (l *Lab) Rebuild(ctx context.Context) error { return l.RestoreEtcd(ctx, "") }

// SnapshotEtcd copies the data of etcd into a directory, while its process is stopped.
func (l *Lab) SnapshotEtcd(dir string) error {
	state, err := l.State()
	etcd := state.Processes[controlplane.Etcd]
	if err != nil || !l.table.Running(etcd) {
		return errors.Join(errors.New("etcd does not run"), err)
	}
	return errors.Join(syscall.Kill(etcd.PID, syscall.SIGSTOP), os.CopyFS(dir, os.DirFS(filepath.Join(l.dir, "etcd"))), syscall.Kill(etcd.PID, syscall.SIGCONT))
}

// RestoreEtcd is Rebuild with what SnapshotEtcd has copied.
func (l *Lab) RestoreEtcd(ctx context.Context, snapshot string) error {
	rec, err := l.open()
	if err != nil {
		return err
	}
	nodes := l.Nodes()
	for _, node := range nodes {
		if err := l.PowerOff(ctx, node.Name); err != nil && !errors.Is(err, ErrNotUp) {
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
	err = l.controlPlane(rec, prepare.StepEnvtest).StartWith(ctx, snapshot, l.credentialsDir())
	if group.Wait(); err != nil || errors.Join(failures...) != nil {
		return errors.Join(append(failures, err)...)
	}
	return l.joinNodes(ctx, newClock(l.out), rec)
}
