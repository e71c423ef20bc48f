package lab

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/distort-io/distort/e2e/internal/await"
	"github.com/distort-io/distort/e2e/internal/lab/controlplane"
	"github.com/distort-io/distort/e2e/internal/lab/guest"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/lab/process"
)

// Up starts the lab from prepared artifacts, after cleaning up what an earlier
// one may have left. It returns when every node is Ready. The caller has
// reserved the lab.
func (l *Lab) Up(ctx context.Context, made prepare.Artifacts, storageNodes int, fast bool) error {
	accelerator, err := prepare.Accelerator(made)
	if err != nil {
		return err
	}
	if _, counts := made[prepare.StepCounter]; counts {
		accelerator = guest.Emulation // KVM runs no plugin
	}
	program, err := os.Executable()
	if err != nil {
		return err
	}
	clock := newClock(l.out)
	if err := l.clean(ctx, clock); err != nil {
		return err
	}
	if err := errors.Join(os.MkdirAll(l.LogDir(), 0o755), os.RemoveAll(l.podLogDir())); err != nil {
		return fmt.Errorf("lab directory: %w", err)
	}
	rec := &record{path: filepath.Join(l.dir, stateFile), state: State{
		Created: time.Now(), Artifacts: made, StorageNodes: storageNodes, Accelerator: accelerator, Fast: fast, Program: program,
		Processes: map[string]process.Identity{},
	}}
	if err := rec.save(rec.state); err != nil {
		return err
	}
	if err := l.createNetwork(ctx); err != nil {
		return err
	}
	credentials, err := controlplane.NewCredentials(l.credentialsDir())
	if err != nil {
		return err
	}
	if err := l.startRelay(rec, credentials); err != nil {
		return err
	}
	clock.say("network namespace %s, bridge and %d taps; guests run with %s", l.namespace.Name(), len(l.Nodes()), accelerator)
	if fast {
		if err := l.unpack(ctx, made[prepare.StepBaseImages], made[prepare.StepProduct]); err != nil {
			return err
		}
	}
	if err := l.startMachines(ctx, clock, rec, credentials); err != nil {
		return err
	}
	if err := l.joinNodes(ctx, clock, rec); err != nil {
		return err
	}
	return rec.change(func(s *State) { s.Ready = true })
}

func (l *Lab) createNetwork(ctx context.Context) error {
	nodes := l.Nodes()
	if err := l.namespace.Create(ctx, l.run, fmt.Sprintf("%s/%d", layout.HostAddress, layout.PrefixLength), len(nodes)); err != nil {
		return err
	}
	// The API server reaches pods and their webhooks, if there are any.
	for _, node := range nodes {
		if err := l.namespace.Route(ctx, l.run, node.PodCIDR(), node.Address()); err != nil {
			return err
		}
	}
	return nil
}

// startMachines starts control plane and guests side by side: the guests'
// kubelets try until the API server answers.
func (l *Lab) startMachines(ctx context.Context, clock *clock, rec *record, credentials *controlplane.Credentials) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var group sync.WaitGroup
	nodes := l.Nodes()
	failures := make(chan error, len(nodes)+1)
	group.Go(func() {
		if err := l.controlPlane(rec, prepare.StepEnvtest).Start(ctx, credentials); err != nil {
			failures <- err
			cancel()
			return
		}
		clock.say("control plane is healthy")
	})
	for _, node := range nodes {
		group.Go(func() {
			if err := l.startGuest(ctx, rec, node, credentials); err != nil {
				failures <- err
				cancel()
				return
			}
			clock.say("guest %s is set up", node.Name)
		})
	}
	group.Wait()
	close(failures)
	return <-failures
}

func (l *Lab) startGuest(ctx context.Context, rec *record, node layout.Node, credentials *controlplane.Credentials) error {
	kubeconfig, err := credentials.NodeKubeconfig(node.Name)
	if err != nil {
		return err
	}
	proxyKubeconfig, err := credentials.ProxyKubeconfig()
	if err != nil {
		return err
	}
	spec := guest.Spec(node, l.Nodes(), guest.SpecInput{
		Kubeconfig: kubeconfig, ProxyKubeconfig: proxyKubeconfig, ClientCA: credentials.CA(), PauseImage: prepare.PauseImage,
	})
	if rec.state.Fast {
		spec = guest.FastSpec(node, l.Nodes())
	}
	machine, err := guest.Prepare(ctx, l.run, l.guestDir(node.Name), node, l.guestFiles(rec.state), spec)
	if err != nil {
		return err
	}
	return l.boot(ctx, rec, machine)
}

// boot starts the emulator and waits until the guest is what its spec says.
func (l *Lab) boot(ctx context.Context, rec *record, machine guest.Machine) error {
	machine.Accelerator = rec.state.Accelerator
	machine.SPDK = machine.Node.Role == layout.Storage && prepare.HasSPDK(rec.state.Artifacts)
	if dir, counts := rec.state.Artifacts[prepare.StepCounter]; counts {
		machine.Counter = filepath.Join(dir, prepare.CounterPlugin)
	}
	program, args := machine.Emulator()
	id, err := l.start(rec, machine.Node.Name, program, args...)
	if err != nil {
		return err
	}
	return l.waitGuest(ctx, machine.Node.Name, id)
}

// start starts a program in the lab's network, and records it under that name.
func (l *Lab) start(rec *record, name, program string, args ...string) (id process.Identity, err error) {
	err = l.namespace.Do(func() (err error) {
		id, err = l.table.Start(filepath.Join(l.LogDir(), name+".log"), nil, program, args...)
		return err
	})
	if err != nil {
		return id, err
	}
	return id, rec.started(name, id)
}

// controlPlane starts the components that a step has made.
func (l *Lab) controlPlane(rec *record, step string) *controlplane.Runner {
	return &controlplane.Runner{
		Programs: rec.state.Artifacts[step], Dir: l.dir, LogDir: l.LogDir(), Namespace: l.namespace, Table: l.table,
		Started: rec.started, Waiter: await.Waiter{Out: l.out, Busy: l.Busy}, Fast: rec.state.Fast,
	}
}

// joinNodes waits until the guests are Ready nodes. In the fast lab it starts what makes them so.
func (l *Lab) joinNodes(ctx context.Context, clock *clock, rec *record) error {
	if rec.state.Fast {
		if err := l.startStandIn(rec); err != nil {
			return err
		}
	}
	return l.waitNodes(ctx, clock)
}
