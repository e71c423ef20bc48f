package mirror

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/detach"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/disk"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/gate"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// effectTime is what each effect of the plugin takes, so that the world can change between any two.
const effectTime = 20 * time.Millisecond

var (
	errKilled = errors.New("killed")
	errIO     = errors.New("no answer")
)

// process is one run of the plugin. It implements devmapper.Mapper, disk.Host and Objects.
type process struct {
	*model
	kernel  *kernel
	mirrors *Mirrors
	holder  string
	// published is true if the process has the volume for a pod.
	published bool
	cancel    context.CancelFunc
	killed    bool
	// calls are the changes of queues that have not ended.
	calls detach.Group
}

// start runs a plugin with a copy of the last one's file, which that one can so no longer change.
func (m *model) start(k *kernel) {
	p := &process{model: m, kernel: k, holder: m.object.Status.Holder.ID, published: m.object.Status.Holder.Published}
	store := record.Store{Dir: m.t.TempDir(), Fallback: m.t.TempDir()}
	if m.plugin != nil {
		m.must(os.CopyFS(store.Dir, os.DirFS(m.store().Dir)))
		m.must(os.CopyFS(store.Fallback, os.DirFS(m.store().Fallback)))
	}
	var err error
	p.mirrors, err = New(Options{NodeID: "node", Store: store, Objects: p, Links: links{p}, Mapper: p, Disks: p, Timeout: 3 * time.Second, Tracer: m.tracer})
	m.must(err)
	ctx, cancel := context.WithCancel(m.t.Context())
	m.plugin, m.processes, p.cancel = p, append(m.processes, p), cancel
	go func() {
		for p.effect("", func() error { return nil }) == nil {
			// Failures are what the model is about, so only the data counts.
			view, _ := p.mirrors.Observe(volumeHandle)
			lacksGate := view.Gate.Name == "" && !view.Ended
			switch {
			case p.lacksMirror():
				p.takeOverFront(ctx)
			case lacksGate && p.published && k.front == nil:
				_ = p.mirrors.Up(ctx, volumeHandle, p.holder, p.class)
			case view.Away != nil && p.published:
				_, _ = p.mirrors.FailOver(ctx, volumeHandle)
			default:
				_, _ = p.mirrors.Repair(ctx, volumeHandle)
			}
			<-time.After(3 * effectTime)
		}
	}()
	go func() {
		for p.effect("", func() error { return nil }) == nil {
			p.round()
			<-time.After(7 * effectTime)
		}
	}()
}

// round is one of the monitor. Its legs do not serve, so that none is found slow.
func (p *process) round() {
	all, _ := p.Survey()
	p.mirrors.Symptoms(all, func(leg record.Leg) (string, devmapper.Device, bool) {
		queue, _ := links{p}.Queue(leg)
		return "", queue, false
	})
}

func (p *process) kill() {
	p.killed = true
	p.cancel()
}

// look runs do under the model's lock, unless the process was killed.
func (p *process) look(do func() error) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.killed {
		return errKilled
	}
	return do()
}

func (p *process) effect(name string, do func() error) error {
	<-time.After(effectTime)
	return p.look(func() error {
		defer p.progressed.Broadcast()
		if name != "" {
			p.history = append(p.history, name)
		}
		return do()
	})
}

// await is called with the lock. A kill or the end of ctx ends it.
func (p *process) await(ctx context.Context, ready func() bool) error {
	for p.progressed.Broadcast(); !ready(); p.progressed.Wait() {
		if p.killed || ctx.Err() != nil {
			return cmp.Or(ctx.Err(), errKilled)
		}
	}
	return nil
}

func (p *process) change(verb, name string, do func(*device) error) error {
	return p.effect(verb+" "+strings.TrimPrefix(name, gate.PrefixOf(volumeHandle.UID)), func() error {
		if d := p.kernel.named(name); d != nil {
			return do(d)
		}
		return unix.ENXIO
	})
}

func (p *process) List(prefix string) (found []devmapper.Device, err error) {
	err = p.look(func() error {
		for _, d := range p.kernel.live() {
			if shown := d.Device; strings.HasPrefix(d.Name, prefix) {
				if p.sabotage == flushHidden {
					shown.Events = 0
				}
				found = append(found, shown)
			}
		}
		return nil
	})
	return found, err
}

func (p *process) Survey(...string) (devmapper.Devices, error) {
	all, err := p.List("")
	return devmapper.Sorted(all), err
}

func (p *process) Create(name string) error {
	return p.effect("create", func() error {
		if p.kernel.named(name) != nil {
			return unix.EBUSY
		}
		p.kernel.create(name)
		return nil
	})
}

func (p *process) Load(name string, t devmapper.Table) error {
	return p.load(context.Background(), name, t)
}

func (p *process) load(ctx context.Context, name string, t devmapper.Table) error {
	ctx = context.WithoutCancel(ctx)
	return p.change("load "+string(t.Target)+" into", name, func(d *device) error {
		if err := p.await(ctx, func() bool { return !d.suspending || d.Suspended || d.Parked }); err != nil {
			return err
		}
		switch {
		case d.stopped:
			return p.violate("the plugin is stuck in the kernel, since %s is suspended a second time", name)
		case d.paths() > 0 && (t.Target == devmapper.Linear || t.Target == devmapper.Mirror):
			return p.violate("%s cannot become %s", name, t.Target)
		}
		if t.Target == devmapper.Gate && p.kernel.sectorSize(t.Backing) < d.sectorSize {
			return p.violate("the sectors of %s become smaller than %d bytes", name, d.sectorSize)
		}
		d.suspend()
		if err := p.await(ctx, func() bool { return d.activity.InFlight == 0 }); err != nil {
			d.Interrupted = true
			d.resume(nil)
			return err
		}
		d.resume(&t)
		return nil
	})
}

func (p *process) Suspend(name string) error {
	return p.change("suspend", name, func(d *device) error {
		if p.sabotage == notDrained {
			return nil
		}
		d.wasQueueing = d.wasQueueing || d.Queueing
		d.suspend()
		err := p.await(context.Background(), func() bool { return d.activity.InFlight == 0 })
		if d.Suspended = err == nil; err != nil {
			d.resume(nil)
		}
		return err
	})
}

func (p *process) Park(name string) error {
	return p.change("park", name, func(d *device) error {
		if d.Spins() && d.activity.InFlight == int64(len(d.held)) {
			d.suspend()
			d.Parked, d.Queueing = true, true
		}
		return nil
	})
}

func (*process) IsOpen(blockdev.Number) (bool, error) { return true, nil }

func (p *process) Resume(name string) (was bool, err error) {
	err = p.change("resume", name, func(d *device) error {
		if was = d.Suspended; was {
			d.Queueing, d.wasQueueing = d.wasQueueing, false
			d.resume(nil)
		}
		d.unpark()
		return nil
	})
	return was, err
}

func (p *process) message(verb, name string, do func(*device)) error {
	return p.change(verb, name, func(d *device) error {
		if d.Suspended {
			return unix.EBUSY
		}
		d.unpark()
		do(d)
		take(&d.held, d.dispatch)
		return nil
	})
}

func (p *process) SetQueueing(name string, on bool) error {
	return p.message(fmt.Sprint("queueing ", on), name, func(d *device) { d.Queueing = on && d.paths() > 0 })
}

func (p *process) Reinstate(d devmapper.Device) error {
	return p.message("reinstate", d.Name, func(d *device) { d.FailedPaths = 0 })
}

func (p *process) Hold(d devmapper.Device) error {
	return p.message("hold", d.Name, func(d *device) { d.FailedPaths = d.paths() })
}

// The model's replicas are all on other nodes, so it has no local devices.

func (p *process) FailLocal(devmapper.Device) error { return nil }

func (p *process) Offered(string) (devmapper.Offer, error) { return devmapper.Offer{}, nil }

func (p *process) Pin(devmapper.Offer, func() error) error { return devmapper.ErrWithdrawn }

func (p *process) Remove(name string) error {
	err := p.change("remove", name, func(d *device) error {
		if d.removing = true; d.stopped {
			return p.violate("the plugin is stuck in the kernel, since %s is removed after half a suspend", name)
		}
		return nil
	})
	if errors.Is(err, unix.ENXIO) {
		return nil
	}
	return err
}

func (p *process) Activity(n blockdev.Number) (a devmapper.Activity, err error) {
	err = p.look(func() error {
		if p.kernel.devices[n.Minor] == nil {
			return unix.ENOENT
		}
		a = p.kernel.devices[n.Minor].activity
		return nil
	})
	return a, err
}

func (p *process) WritesInFlight(n blockdev.Number) (writes int64, err error) {
	err = p.look(func() error {
		if p.kernel.devices[n.Minor] == nil {
			return unix.ENOENT
		}
		writes = p.kernel.devices[n.Minor].writing
		return nil
	})
	return writes, err
}

func (p *process) counters(d devmapper.Device, use func(*device)) error {
	return p.look(func() error {
		counting := p.kernel.named(d.Name)
		if counting.counts == nil {
			return devmapper.ErrNotCounted
		}
		use(counting)
		return nil
	})
}

// Writes counts each request as one byte in Uncounted.
func (p *process) Writes(d devmapper.Device) (w devmapper.Writes, err error) {
	err = p.counters(d, func(d *device) {
		w = devmapper.Writes{Area: record.ChunkSize, Counts: slices.Clone(d.counts), Uncounted: d.written}
		for region, requests := range d.busy {
			w.Uncounted -= int64(d.counts[region])
			if requests > 0 && p.sabotage != busyHidden {
				w.Busy = append(w.Busy, region)
			}
		}
		if p.sabotage == lostCountsHidden {
			w.Uncounted = 0
		}
	})
	return w, err
}

func (p *process) ClearWrites(d devmapper.Device, _ int64) (uncounted int64, err error) {
	err = p.counters(d, func(d *device) {
		clear(d.counts)
		if p.sabotage != lostCountsHidden {
			uncounted = d.written
		}
	})
	return uncounted, err
}

func (p *process) CountWrites(d devmapper.Device) error {
	if _, err := p.Writes(d); err == nil {
		return nil
	}
	return p.change("count", d.Name, func(d *device) error {
		d.counts, d.hadCounters = make([]uint64, regions), true
		return nil
	})
}

func (*process) Watch(context.Context, func()) error { return errors.ErrUnsupported }

// transfer submits a request, and waits for it.
func (p *process) transfer(ctx context.Context, to blockdev.Number, b *bio) error {
	return p.effect("", func() error {
		var result *status
		writes := new(int)
		if !b.reads() && to.Major == namespaceMajor {
			writes = &p.kernel.connections[to.Minor].copying
		}
		*writes++
		p.kernel.submit(to, b.clone(func(s status) { result, *writes = &s, *writes-1 }))
		if err := p.await(ctx, func() bool { return result != nil }); err != nil || *result == succeeded {
			return err
		}
		return unix.EIO
	})
}

// openDisk implements disk.Disk.
type openDisk struct {
	*process
	number blockdev.Number
}

func (p *process) Open(path string, _ bool) (disk.Disk, error) {
	number, err := blockdev.ParseNumber(path)
	return openDisk{p, number}, err
}

func (d openDisk) do(op operation, offset int64, value *uint64) error {
	return d.transfer(context.Background(), d.number, &bio{op: op, region: int(offset / record.ChunkSize), elsewhere: offset%record.ChunkSize != 0, value: value})
}

func (d openDisk) ReadAt(p []byte, offset int64) (int, error) {
	var value uint64
	if err := d.do(read, offset, &value); err != nil {
		return 0, err
	}
	clear(p)
	binary.LittleEndian.PutUint64(p, value)
	return len(p), d.look(func() error {
		if len(p) == record.ChunkSize {
			d.kernel.connections[d.number.Minor].compared++
		}
		return nil
	})
}

func (d openDisk) WriteAt(p []byte, offset int64) (int, error) {
	return len(p), d.do(write, offset, new(binary.LittleEndian.Uint64(p)))
}

func (d openDisk) Lock() error {
	return d.look(func() error {
		return d.await(context.Background(), func() bool { return d.kernel.connections[d.number.Minor].copying == 0 })
	})
}

func (d openDisk) Discard(offset, _ int64) error { return d.do(discard, offset, new(uint64)) }
func (d openDisk) Sync() error                   { return d.do(flush, 0, nil) }
func (openDisk) Close() error                    { return nil }

func (d openDisk) SectorSize() (int, error) { return d.process.SectorSize(d.number) }

func (p *process) SectorSize(n blockdev.Number) (size int, err error) {
	err = p.look(func() error {
		size = p.kernel.sectorSize(n)
		return nil
	})
	return size, err
}

func (*process) WithScratch(sectorSize int, use func(blockdev.Number) error) error {
	return use(blockdev.Number{Major: scratchMajor, Minor: uint32(sectorSize)})
}
