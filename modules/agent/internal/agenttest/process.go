package agenttest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/agent/internal/app"
	"github.com/distort-io/distort/modules/agent/internal/export"
	"github.com/distort-io/distort/modules/agent/internal/export/nfs"
	"github.com/distort-io/distort/modules/agent/internal/host/command"
	"github.com/distort-io/distort/modules/agent/internal/host/command/commandtest"
	"github.com/distort-io/distort/modules/agent/internal/host/pci"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt/gpttest"
	"github.com/distort-io/distort/modules/agent/internal/storage/lvm"
	"github.com/distort-io/distort/modules/agent/internal/storage/zfs"
	"github.com/distort-io/distort/modules/nvmeof/kernel"
	"github.com/distort-io/distort/modules/nvmeof/nvmeoftest"
	"github.com/distort-io/distort/modules/nvmeof/spdk"
)

// ErrDead is what every call of a killed process answers: it has no more effect
// on anything.
var ErrDead = errors.New("volumetest: the process is dead")

// Process is one life of the agent on a node. When it is killed in the kernel, on
// the drive or at the API server, it is dead for all three.
type Process struct {
	Client client.Client
	// Backends are wired as the agent wires them.
	app.Backends
	Exporter *export.Exporter
	Manager  gpt.Partitioner
	ZFS      *zfs.Manager
	LVM      *lvm.Host
	Target   export.KernelTarget

	node *Node

	mu     sync.Mutex
	dead   bool
	writes map[string]int
	total  int
	killAt int
	after  bool
}

// Boot starts an agent on the node, with this client as its API server and cache.
func (n *Node) Boot(t testing.TB, c client.Client) *Process {
	t.Helper()
	p := &Process{writes: map[string]int{}, node: n}
	p.Target = kernel.New(&configfs{FS: n.Kernel, PrivateFS: n.Kernel, process: p}, kernel.WithDebugFS(n.Kernel.Debug()))
	tables := n.Drive.Manager(t)
	p.Manager = &manager{Partitioner: tables, node: n, process: p}
	pools, err := zfs.New(zfs.Config{
		Runner: &programs{node: n, process: p, runner: n.Pools.Runner()}, Devices: n.Pools, Blocks: n.Pools,
		Wait: func(ctx context.Context, _ time.Duration) error { return ctx.Err() },
	})
	if err != nil {
		t.Fatal(err)
	}
	p.ZFS = pools
	host := app.Host{Hardware: n, Media: prober{p}, Manager: p.Manager, ZFS: pools, Target: p.Target, NFS: nfs.New(n.NFS), Keyring: n.Keyring}
	host.Caches = n.Caches.open(t)
	host.LVM, err = lvm.New(lvm.Config{
		Runner: &programs{node: n, process: p, runner: n.Drive.Runner()}, Mapper: mapper{n.LVM, p}, Prober: prober{p}, Tables: tables, Blocks: n.Drive,
		LockDir: "/tmp", Step: gpttest.Step,
	})
	if err != nil {
		t.Fatal(err)
	}
	p.LVM = host.LVM
	if n.SPDK != nil {
		host.SPDK = &app.SPDK{Client: n.dial(), Bus: pci.New(n.Sysfs), Kernel: n, KeyDir: spdk.KeyDirBeside(n.SPDK.Socket())}
	}
	if c != nil {
		p.Client = &apiClient{Client: c, process: p}
	}
	p.Backends, err = app.NewBackends(host, app.Options{NodeName: n.Name, Namespace: Namespace, TCPPort: 4420, RDMAPort: 4421, TLSPort: 4422}, p.Client, p.Client)
	if err != nil {
		t.Fatal(err)
	}
	p.Exporter = export.NewExporter(p.Client, p.Exports, p.Portals, p.Hardware)
	p.Exporter.UseKey(n.Key)
	p.Exporter.UseCaches(host.Caches)
	return p
}

// mapper is the node's device mapper for one process.
type mapper struct {
	lvm.Mapper
	p *Process
}

func (m mapper) Deactivate(ctx context.Context, group, volume string) error {
	if m.p.Dead() {
		return ErrDead
	}
	m.p.node.couple()
	err := m.Mapper.Deactivate(ctx, group, volume)
	if m.p.node.Drive.Runner().Killed() {
		m.p.Kill()
	}
	m.p.node.couple()
	return err
}

// prober is Probe for drives that the kernel has.
type prober struct{ p *Process }

func (x prober) Probe(ctx context.Context, d inventory.Drive) media.Finding { return x.p.probe(ctx, d) }

func (p *Process) probe(ctx context.Context, d inventory.Drive) media.Finding {
	if err := p.alive(); err != nil {
		return media.Finding{Verdict: media.Unreadable, Err: err}
	}
	found := media.NewProber(p.node.Drive.Runner(), p.node, p.node.Drive).Probe(ctx, d)
	if p.node.Drive.Runner().Killed() {
		p.Kill()
	}
	return found
}

// Revive ends what killed the last process of the node, so that another one can
// start.
func (n *Node) Revive() {
	n.Kernel.Revive()
	n.Drive.Runner().Revive()
	n.Pools.Runner().Revive()
	n.NFS.Revive()
	if n.SPDK != nil {
		n.SPDK.Clear()
		n.Sysfs.Revive()
	}
}

// programs runs the programs of the node's ZFS or LVM for one process.
type programs struct {
	node    *Node
	process *Process
	runner  *commandtest.Runner
}

func (r *programs) Run(ctx context.Context, c command.Cmd) (command.Result, error) {
	if r.process.Dead() {
		return command.Result{}, ErrDead
	}
	if r.node.BeforeProgram != nil {
		r.node.BeforeProgram(c.Args)
	}
	r.node.couple()
	result, err := r.runner.Run(ctx, c)
	if r.runner.Killed() {
		r.process.Kill()
	}
	r.node.couple()
	return result, err
}

// Kill ends the process now.
func (p *Process) Kill() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.dead = true
}

// Dead reports whether the process was killed.
func (p *Process) Dead() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if n := p.node; n.NFS.Killed() || n.Drive.Runner().Killed() || n.SPDK != nil && (n.SPDK.Killed() || n.Sysfs.Killed()) {
		p.dead = true
	}
	return p.dead
}

// KillAtWrite kills the process at its n-th write to the API server from now (1 is
// the next): before it, or after it but before the answer.
func (p *Process) KillAtWrite(n int, after bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.killAt, p.after = p.total+n, after
}

// Writes are the writes to the API server so far, by kind and subresource.
func (p *Process) Writes() map[string]int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return maps.Clone(p.writes)
}

func (p *Process) alive() error {
	if p.Dead() {
		return ErrDead
	}
	return nil
}

// write counts a write and runs it.
func (p *Process) write(what string, do func() error) error {
	if p.Dead() {
		return ErrDead
	}
	p.mu.Lock()
	if p.dead {
		p.mu.Unlock()
		return ErrDead
	}
	p.total++
	p.writes[what]++
	last, after := p.total == p.killAt, p.after
	p.dead = p.dead || last
	p.mu.Unlock()
	if last && !after {
		return ErrDead
	}
	p.node.note(APIWrite)
	if err := do(); err != nil || !last {
		return err
	}
	return ErrDead
}

// apiClient is the process's connection to the API server.
type apiClient struct {
	client.Client
	process *Process
}

func (c *apiClient) Get(ctx context.Context, key client.ObjectKey, o client.Object, opts ...client.GetOption) error {
	if err := c.process.alive(); err != nil {
		return err
	}
	return c.Client.Get(ctx, key, o, opts...)
}

func (c *apiClient) List(ctx context.Context, l client.ObjectList, opts ...client.ListOption) error {
	if err := c.process.alive(); err != nil {
		return err
	}
	return c.Client.List(ctx, l, opts...)
}

func (c *apiClient) Create(ctx context.Context, o client.Object, opts ...client.CreateOption) error {
	return c.process.write(kindOf(o)+"/create", func() error { return c.Client.Create(ctx, o, opts...) })
}

func (c *apiClient) Delete(ctx context.Context, o client.Object, opts ...client.DeleteOption) error {
	return c.process.write(kindOf(o)+"/delete", func() error { return c.Client.Delete(ctx, o, opts...) })
}

func (c *apiClient) Patch(ctx context.Context, o client.Object, patch client.Patch, opts ...client.PatchOption) error {
	return c.process.write(kindOf(o), func() error { return c.Client.Patch(ctx, o, patch, opts...) })
}

func (c *apiClient) Status() client.SubResourceWriter {
	return &statusClient{SubResourceWriter: c.Client.Status(), process: c.process}
}

type statusClient struct {
	client.SubResourceWriter
	process *Process
}

func (c *statusClient) Patch(ctx context.Context, o client.Object, patch client.Patch, opts ...client.SubResourcePatchOption) error {
	return c.process.write(kindOf(o)+"/status", func() error { return c.SubResourceWriter.Patch(ctx, o, patch, opts...) })
}

func kindOf(o client.Object) string {
	// The type's name; objects from a cache have no TypeMeta.
	name := fmt.Sprintf("%T", o)
	for i := len(name) - 1; i >= 0; i-- {
		if name[i] == '.' {
			return name[i+1:]
		}
	}
	return name
}

// configfs is the process's view of the kernel.
type configfs struct {
	kernel.FS
	kernel.PrivateFS
	process *Process
}

func (f *configfs) MakePrivate(path string) error {
	return f.effect(func() error { return f.PrivateFS.MakePrivate(path) })
}

func (f *configfs) do(op func() error) error {
	if err := f.process.alive(); err != nil {
		return err
	}
	err := op()
	if errors.Is(err, nvmeoftest.ErrKilled) {
		f.process.Kill()
	}
	return err
}

// effect is do for what changes the kernel.
func (f *configfs) effect(op func() error) error {
	return f.do(func() error {
		err := op()
		if !errors.Is(err, nvmeoftest.ErrKilled) {
			f.process.node.note(ConfigfsChange)
		}
		return err
	})
}

func (f *configfs) Mkdir(path string) error {
	return f.effect(func() error { return f.FS.Mkdir(path) })
}
func (f *configfs) Rmdir(path string) error {
	return f.effect(func() error { return f.FS.Rmdir(path) })
}
func (f *configfs) Remove(path string) error {
	return f.effect(func() error { return f.FS.Remove(path) })
}
func (f *configfs) WriteFile(path string, data []byte) error {
	return f.effect(func() error { return f.FS.WriteFile(path, data) })
}
func (f *configfs) Symlink(target, link string) error {
	return f.effect(func() error { return f.FS.Symlink(target, link) })
}
func (f *configfs) ReadDir(path string) (out []string, err error) {
	err = f.do(func() error { out, err = f.FS.ReadDir(path); return err })
	return out, err
}
func (f *configfs) ReadFile(path string) (out []byte, err error) {
	err = f.do(func() error { out, err = f.FS.ReadFile(path); return err })
	return out, err
}
func (f *configfs) Readlink(path string) (out string, err error) {
	err = f.do(func() error { out, err = f.FS.Readlink(path); return err })
	return out, err
}
