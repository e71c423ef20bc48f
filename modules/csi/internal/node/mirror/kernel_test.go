package mirror

import (
	"slices"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
)

// This file simulates the device mapper of Linux 6.12: dm.c, dm-mpath.c, dm-raid1.c and dm-stats.c.

type operation int

const (
	read operation = iota
	readAhead
	write
	discard
	flush
)

type status int

const (
	succeeded status = iota
	ioError
	mediumError
	// requeued: the device is being suspended, and keeps the request for its next table.
	requeued
)

type bio struct {
	op     operation
	region int
	// elsewhere: it does not touch the region's first block.
	elsewhere bool
	value     *uint64
	end       func(status)
}

func (b *bio) reads() bool { return b.op <= readAhead }

func (b *bio) clone(end func(status)) *bio {
	c := *b
	c.end = end
	return &c
}

// The major numbers. The minor number of a scratch device is its sector size.
const scratchMajor, mapperMajor, namespaceMajor = 7, 253, 259

// kernel is that of one holder. All of it is used under the model's lock.
type kernel struct {
	devices     []*device
	connections []*connection
	// front is nil unless the node was the second one. lostCaches is what its staging record says then.
	front      *device
	lostCaches int32
}

type device struct {
	devmapper.Device
	kernel   *kernel
	activity devmapper.Activity
	writing  int64
	// sectorSize is the largest of the devices that its table had when it was loaded.
	sectorSize int
	// written counts the writes and discards that have ended, as the statistics in sysfs do.
	written int64
	// counts is nil unless it counts writes.
	counts      []uint64
	hadCounters bool
	busy        [regions]int
	// suspending: a load waits for the I/O in flight.
	suspending, removing bool
	// wasQueueing is restored by a resume.
	wasQueueing bool
	// deferred wait for the next table, and held are in flight in this one.
	deferred, held []*bio
	// retries is how many repairs in a row have found all paths failed.
	retries int
	raid
}

// raid is the state of a mirror's table.
type raid struct {
	primary int
	// stopped: a suspend has begun. A second one would never end.
	stopped                bool
	outOfSync, flushFailed bool
	failures               [devmapper.MaxLegs][devmapper.FailedWrite + 1]bool
	// unequal are the regions in which a write has failed. Writes to those in primaryOnly go to one leg.
	unequal, primaryOnly [regions]bool
}

// live returns the devices that exist. A removal takes effect when no table uses the device.
func (k *kernel) live() []*device {
	all := slices.DeleteFunc(slices.Clone(k.devices), func(d *device) bool { return d == nil })
	for _, d := range all {
		if d.removing && !slices.ContainsFunc(all, func(user *device) bool {
			return user.Backing == d.Number || slices.Contains(user.Mirror.Legs[:], d.Number)
		}) {
			k.devices[d.Number.Minor] = nil
			return k.live()
		}
	}
	return all
}

func (k *kernel) named(name string) *device {
	for _, d := range k.live() {
		if d.Name == name {
			return d
		}
	}
	return nil
}

func (k *kernel) create(name string) *device {
	number := blockdev.Number{Major: mapperMajor, Minor: uint32(len(k.devices))}
	k.devices = append(k.devices, &device{kernel: k, Device: devmapper.Device{Name: name, Number: number, Path: number.String()}})
	return k.devices[number.Minor]
}

// sectorSize returns 0 for a device that does not exist.
func (k *kernel) sectorSize(n blockdev.Number) int {
	switch {
	case n.Major == scratchMajor:
		return int(n.Minor)
	case n.Major == namespaceMajor:
		return k.connections[n.Minor].sectorSize
	case n.Major == mapperMajor && k.devices[n.Minor] != nil:
		return k.devices[n.Minor].sectorSize
	}
	return 0
}

func (k *kernel) submit(to blockdev.Number, b *bio) {
	switch {
	case to.Major == namespaceMajor:
		k.connections[to.Minor].submit(b)
	case k.devices[to.Minor] == nil:
		b.end(ioError)
	default:
		k.devices[to.Minor].submit(b)
	}
}

// retry lets the requests go on that wait for a replica.
func (k *kernel) retry() {
	for _, c := range k.connections {
		take(&c.waiting, c.submit)
	}
}

func take(list *[]*bio, each func(*bio)) {
	all := *list
	*list = nil
	for _, b := range all {
		each(b)
	}
}

func (d *device) submit(b *bio) {
	switch {
	case d.suspending && b.op == readAhead:
		b.end(ioError)
		return
	case d.suspending:
		d.deferred = append(d.deferred, b)
		return
	}
	if d.activity.InFlight++; !b.reads() {
		d.writing++
	}
	d.busy[b.region]++
	d.dispatch(b.clone(func(result status) {
		d.busy[b.region]--
		if d.activity.InFlight--; b.reads() {
			d.activity.Reads++
		} else if d.activity.Writes, d.writing = d.activity.Writes+1, d.writing-1; d.counts != nil && b.op != flush {
			d.counts[b.region]++
		}
		if b.op == write || b.op == discard {
			d.written++
		}
		if b.op == discard {
			d.activity.Discards++
		}
		if result == requeued {
			d.deferred = append(d.deferred, b)
		} else {
			b.end(result)
		}
	}))
}

func (d *device) paths() int {
	return map[devmapper.Target]int{devmapper.Multipath: devmapper.Paths, devmapper.Gate: 1}[d.Target]
}

func (d *device) dispatch(b *bio) {
	switch path := d.FailedPaths; {
	case d.Target == devmapper.Linear:
		d.kernel.submit(d.Backing, b)
	case d.Target == devmapper.Mirror && b.reads():
		d.mirrorRead(b)
	case d.Target == devmapper.Mirror:
		d.mirrorWrite(b)
	case path < d.paths():
		d.kernel.submit(d.Backing, b.clone(func(result status) {
			if result != ioError {
				b.end(result)
				return
			}
			d.FailedPaths = max(d.FailedPaths, path+1)
			d.dispatch(b)
		}))
	default:
		d.hold(b, d.Queueing)
	}
}

func (d *device) hold(b *bio, may bool) {
	switch {
	case may:
		d.held = append(d.held, b)
	case d.suspending:
		b.end(requeued)
	default:
		b.end(ioError)
	}
}

func (d *device) suspend() {
	d.suspending, d.Queueing, d.stopped = true, false, d.Target == devmapper.Mirror
	take(&d.held, func(b *bio) { b.end(requeued) })
}

// resume without a table is also what a kill during the suspend does.
func (d *device) resume(t *devmapper.Table) {
	if d.suspending, d.Suspended, d.Parked = false, false, false; t != nil {
		d.Interrupted = false
		d.sectorSize = 0
		for _, below := range append(t.Mirror.Used(), t.Backing, t.AlsoFlushes) {
			d.sectorSize = max(d.sectorSize, d.kernel.sectorSize(below))
		}
		d.Table, d.FailedPaths, d.raid, d.MirrorStatus = *t, 0, raid{}, devmapper.MirrorStatus{}
		if d.Queueing = d.paths() > 0; t.Target == devmapper.Mirror {
			d.Equal, d.Regions, d.Events = regions, regions, int(d.Number.Minor%2)
		}
	}
	take(&d.deferred, d.submit)
}

func (d *device) unpark() {
	if d.Parked {
		d.resume(nil)
	}
}

func (d *device) firstHealthy() int {
	return slices.Index(d.Health[:len(d.Mirror.Used())], devmapper.Healthy)
}

func (d *device) failLeg(leg int, how devmapper.Health) {
	if d.Health[leg] = max(d.Health[leg], how); d.failures[leg][how] {
		return
	}
	d.failures[leg][how] = true
	if d.Events++; leg == d.primary && !d.outOfSync && d.firstHealthy() >= 0 {
		d.primary = d.firstHealthy()
	}
}

func (d *device) mirrorRead(b *bio) {
	used, leg := d.Mirror.Used(), d.primary
	for i := 1; i < len(used) && !d.unequal[b.region] && d.Health[leg] != devmapper.Healthy; i++ {
		leg = (leg + len(used) - 1) % len(used)
	}
	if d.Health[leg] != devmapper.Healthy || b.op == readAhead && d.unequal[b.region] {
		b.end(ioError)
		return
	}
	d.kernel.submit(used[leg], b.clone(func(result status) {
		if result != succeeded && b.op == read {
			if d.failLeg(leg, devmapper.FailedRead); d.firstHealthy() >= 0 {
				d.mirrorRead(b.clone(func(again status) { b.end(min(again, ioError)) }))
				return
			}
		}
		b.end(result)
	}))
}

func (d *device) mirrorWrite(original *bio) {
	if d.outOfSync && d.Equal == regions {
		d.outOfSync, d.Events = false, d.Events+1
		clear(d.Health[:])
		clear(d.failures[:])
	}
	b := original.clone(func(result status) {
		if original.op == write && d.flushFailed {
			d.primaryOnly[original.region] = true
		}
		original.end(result)
	})
	switch {
	case b.op != write || !d.primaryOnly[b.region]:
		d.writeToAll(b)
	case slices.Max(d.Health[:]) != devmapper.Healthy:
		d.writeFailed(b)
	default:
		d.kernel.submit(d.Mirror.Legs[d.primary], b)
	}
}

func (d *device) writeToAll(b *bio) {
	var failed []int
	left := len(d.Mirror.Used())
	for i, leg := range d.Mirror.Used() {
		d.kernel.submit(leg, b.clone(func(result status) {
			if left--; result != succeeded {
				failed = append(failed, i)
			}
			switch {
			case left > 0:
			case len(failed) == 0:
				b.end(succeeded)
			case b.op == discard:
				b.end(mediumError)
			default:
				for _, leg := range slices.Sorted(slices.Values(failed)) {
					d.failLeg(leg, devmapper.FailedWrite)
				}
				d.writeFailed(b)
			}
		}))
	}
}

func (d *device) writeFailed(b *bio) {
	if d.outOfSync = true; b.op == flush {
		d.flushFailed = true
	} else if !d.unequal[b.region] {
		d.unequal[b.region], d.primaryOnly[b.region], d.Equal = true, true, d.Equal-1
	}
	if d.firstHealthy() < 0 {
		b.end(ioError)
	} else {
		d.hold(b, !d.stopped)
	}
}
