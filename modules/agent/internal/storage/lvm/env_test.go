package lvm_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/agent/internal/agenttest"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/agent/internal/objects/objectstest"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt/gpttest"
	"github.com/distort-io/distort/modules/agent/internal/storage/lvm"
	"github.com/distort-io/distort/modules/agent/internal/storage/storagetest"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const (
	mib       = 1 << 20
	driveSize = 512 * mib
	serial    = "LVMTEST"
	linear    = v1alpha1.VolumeManagerLVM
	thin      = v1alpha1.VolumeManagerLVMThin
)

// machine is a blank drive that is full of old data, fake or real.
type machine struct {
	drive  inventory.Drive
	config lvm.Config
	tables gpt.Partitioner
	// write fills a volume with data, and dirty counts the bytes of it that do not read zero.
	write func(storage.Device)
	dirty func(storage.Device) int64
	// open keeps a volume open, as an export does.
	open func(storage.Device) (closeIt func())
	// suspend suspends a logical volume, by name.
	suspend func(name string)
	reboot  func()
	// foreign makes the drive a physical volume of somebody else.
	foreign func()
}

func fakeMachine(t *testing.T) *machine { return fakeMachineOf(t, driveSize) }

func fakeMachineOf(t *testing.T, size int64) *machine {
	node := agenttest.NewNode("storage-0", serial, size)
	d, fake, tables := node.Drive, node.LVM, node.Drive.Manager(t)
	d.Write(8*mib, size-16*mib)
	return &machine{
		drive: d.Inventory(), tables: tables,
		config: lvm.Config{Runner: d.Runner(), Mapper: fake, Prober: media.NewProber(d.Runner(), d, d), Tables: tables, Blocks: d, LockDir: "/tmp"},
		write:  func(v storage.Device) { fake.Write(v.Name, "data") },
		dirty:  func(v storage.Device) int64 { return fake.Dirty(v.Name) },
		open: func(v storage.Device) func() {
			fake.SetOpen(map[string]bool{v.Path: true})
			return func() { fake.SetOpen(nil) }
		},
		suspend: fake.Suspend, reboot: fake.Reboot,
		foreign: func() { d.SetSignatures(gpttest.Signature{Type: "LVM2_member", Offset: 0x218, Usage: "raid"}) },
	}
}

// env is an agent on a machine.
type env struct {
	*testing.T
	*machine
	node   *agenttest.Node // only for its objects
	api    client.Client
	host   *lvm.Host
	pulled bool
}

func newEnv(t *testing.T, m *machine) *env {
	e := &env{T: t, machine: m, node: agenttest.NewNode("storage-0", serial, driveSize)}
	e.api = objectstest.NewAPI(t, e.node.Device())
	e.config.Patience = time.Hour
	e.restart()
	return e
}

func (e *env) must(err error) {
	e.Helper()
	if err != nil {
		e.Fatal(err)
	}
}

func (e *env) want(err, kind error) {
	e.Helper()
	if !errors.Is(err, kind) {
		e.Fatalf("error %v, want %v", err, kind)
	}
}

func (e *env) restart() {
	var err error
	e.host, err = lvm.New(e.config)
	e.must(err)
}

// Scan implements inventory.Drives.
func (e *env) Scan(context.Context) inventory.Scan {
	if e.pulled {
		return inventory.Scan{Complete: true}
	}
	return inventory.Scan{Complete: true, Drives: []inventory.Drive{e.drive}}
}

// Partitions implements inventory.Drives.
func (*env) Partitions(string, ...int) ([]inventory.Partition, error) { return nil, nil }

// Uses implements inventory.Drives.
func (*env) Uses(string) ([]inventory.Use, error) { return nil, nil }

func (e *env) driver(manager v1alpha1.VolumeManager) drive.Driver {
	if manager == thin {
		return lvm.NewThin(e.api, e, e.host)
	}
	return lvm.NewDriver(e.api, e, e.host)
}

func (e *env) of(p *v1alpha1.NVMePartition) drive.Driver { return e.driver(p.Spec.VolumeManager) }

func (e *env) volume(manager v1alpha1.VolumeManager, name string, size int64) *v1alpha1.NVMePartition {
	p := e.node.Partition(name, size)
	p.Spec.VolumeManager = manager
	return p
}

// create creates the volume and records it.
func (e *env) create(p *v1alpha1.NVMePartition, from *objects.Source) storage.Device {
	e.Helper()
	d, err := e.of(p).Create(e.Context(), p, from)
	e.must(err)
	p.Status.Backend = drive.Identity(d)
	return d
}

func (e *env) find(p *v1alpha1.NVMePartition) storage.Device {
	e.Helper()
	d, err := e.of(p).Find(e.Context(), p)
	e.must(err)
	return d
}

func (e *env) verdict() media.Verdict { return e.config.Prober.Probe(e.Context(), e.drive).Verdict }

func (e *env) changeDevice(change func(*v1alpha1.NVMeDeviceStatus)) {
	d := e.node.Device()
	e.must(e.api.Get(e.Context(), client.ObjectKeyFromObject(d), d))
	change(&d.Status)
	e.must(e.api.Status().Update(e.Context(), d))
}

// runSuites runs what every driver must do, and the cases of this package.
func runSuites(t *testing.T, newMachine func(*testing.T) *machine) {
	for _, manager := range []v1alpha1.VolumeManager{linear, thin} {
		t.Run(string(manager), func(t *testing.T) {
			storagetest.Run(t, func(t *testing.T) storagetest.Env {
				e := newEnv(t, newMachine(t))
				return storagetest.Env{
					NewDriver: func() storage.Driver { e.restart(); return e.driver(manager) },
					NewVolume: func(name string, size int64) v1alpha1.Slice { return e.volume(manager, name, size) },
					Remove:    func() { e.pulled = true },
				}
			})
		})
	}
	t.Run("cases", func(t *testing.T) {
		for _, c := range cases {
			t.Run(c.name, func(t *testing.T) { c.run(newEnv(t, newMachine(t))) })
		}
	})
}

func TestOnTheFake(t *testing.T) { runSuites(t, fakeMachine) }
