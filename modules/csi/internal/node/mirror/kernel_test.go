package mirror

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"slices"
	"sync"

	"github.com/distort-io/distort/modules/csi/internal/node/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/devmapper/devmappertest"
)

// A volume of the model has a few regions, and each holds one number.
const regions = 4

type content [regions]uint64

// replica is one on its storage node.
type replica struct {
	name string
	// data is what it reads, and durable what is left of that after a power loss.
	data, durable content
	// cut: the holder does not reach it. full: it fails writes with an error that a queue passes on.
	cut, full bool
	// silent: its agent does not reach the API server, so it goes on serving the attachment that it has.
	silent bool
	// cache names its write cache. admitted is the attachment that it serves, and admittedWith the cache at that time.
	cache, admitted, admittedWith string
	written                       int
}

func (r *replica) lostCache() bool { return r.admittedWith != r.cache }

// connection is the namespace of one leg.
type connection struct {
	*replica
	attachment string
	closed     bool
	// former: its node has lost the volume, and reaches the replicas that the holder is cut off from, too.
	// unfenced: the target has failed to end it.
	former, unfenced bool
}

func (c *connection) works() bool {
	return !c.closed && (c.former || !c.cut) && (c.unfenced || c.admitted == c.attachment) && !c.lostCache()
}

// The major numbers of namespaces and logs.
const namespaceMajor, logMajor = 259, 7

// kernel is that of the holder. It implements Mapper, Links and Disks, and carries I/O through the tables.
type kernel struct {
	devmappertest.Mapper
	replicas map[string]*replica
	// effect is asked before each change that a program makes.
	effect func() error

	mu          sync.Mutex
	connections []*connection
	dirty       []*[regions]bool
	failed      map[string]*[devmapper.MaxLegs]bool
}

func (k *kernel) named(name string) devmapper.Device {
	return k.find(func(d devmapper.Device) bool { return d.Name == name })
}

func (k *kernel) find(is func(devmapper.Device) bool) devmapper.Device {
	all, _ := k.Mapper.List("")
	if i := slices.IndexFunc(all, is); i >= 0 {
		return all[i]
	}
	return devmapper.Device{}
}

func (k *kernel) List(prefix string) ([]devmapper.Device, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	all, err := k.Mapper.List(prefix)
	for i := range all {
		if d := &all[i]; d.Target == devmapper.Mirror {
			d.MirrorStatus = devmapper.MirrorStatus{Failed: *k.failed[d.Name], Regions: regions}
			for _, dirty := range k.log(*d) {
				if !dirty {
					d.Equal++
				}
			}
		}
	}
	return all, err
}

func (k *kernel) log(d devmapper.Device) *[regions]bool {
	if d.Mirror.Log.Major == logMajor {
		return k.dirty[d.Mirror.Log.Minor]
	}
	return &[regions]bool{}
}

func (k *kernel) Load(name string, t devmapper.Table) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	before := k.named(name).Table
	err := k.Mapper.Load(name, t)
	if err == nil || k.named(name).Table != before {
		k.failed[name] = &[devmapper.MaxLegs]bool{1: t.Mirror.KeepLog}
	}
	return err
}

// outcome of a request; a greater one prevails.
type outcome int

const (
	done outcome = iota
	failed
	waits
)

// request is a write, or with a negative region a flush, or with read set a read.
type request struct {
	region int
	value  uint64
	read   *uint64
}

// submit carries a request as far as it gets. It is called with the lock.
func (k *kernel) submit(to blockdev.Number, r request) outcome {
	if to.Major == namespaceMajor {
		return k.connections[to.Minor].serve(r)
	}
	switch d := k.find(func(d devmapper.Device) bool { return d.Number == to }); d.Target {
	case devmapper.Linear, devmapper.Multipath:
		return k.submit(d.Backing, r)
	case devmapper.Mirror:
		return k.mirror(d, r)
	case devmapper.Dead:
		if r.region < 0 && !isTop(d) {
			return done // it has no cache
		}
	}
	return failed
}

func (c *connection) serve(r request) outcome {
	switch {
	case !c.works():
		return waits
	case r.read != nil:
		*r.read = c.data[r.region]
	case r.region < 0:
		c.durable = c.data
	case c.full:
		return failed
	default:
		c.data[r.region] = r.value
		c.written++
	}
	return done
}

func (k *kernel) mirror(d devmapper.Device, r request) outcome {
	legs, dirty := slices.DeleteFunc(slices.Clone(d.Mirror.Legs[:]), func(n blockdev.Number) bool { return n == blockdev.Number{} }), k.log(d)
	if r.read != nil || r.region >= 0 && dirty[r.region] {
		// Once a leg has failed, dm-raid1 also holds the writes to regions that are out of sync (do_writes).
		if r.read == nil && !d.Mirror.KeepLog && slices.Contains(k.failed[d.Name][:], true) {
			return waits
		}
		return k.submit(legs[0], r)
	}
	worst, good := done, false
	for i, leg := range legs {
		result := k.submit(leg, r)
		k.failed[d.Name][i] = k.failed[d.Name][i] || result == failed
		worst, good = max(worst, result), good || !k.failed[d.Name][i]
	}
	// A write that waits stays with all legs. The model submits it again, and must not then take the region for out of sync.
	if r.region >= 0 && (worst == failed || worst == waits && d.Mirror.KeepLog) {
		dirty[r.region] = true
	}
	switch {
	case worst != failed || !good:
		return worst
	case d.Mirror.KeepLog:
		return done
	}
	return waits
}

// recoverRegion lets each mirror with a log copy one region.
func (k *kernel) recoverRegion() {
	k.mu.Lock()
	defer k.mu.Unlock()
	all, _ := k.Mapper.List(Prefix)
	for _, d := range all {
		region, value := slices.Index(k.log(d)[:], true), uint64(0)
		if region < 0 || d.Mirror.KeepLog || k.submit(d.Mirror.Legs[0], request{region: region, read: &value}) != done {
			continue
		}
		result := k.submit(d.Mirror.Legs[1], request{region: region, value: value})
		k.log(d)[region], k.failed[d.Name][1] = result != done, k.failed[d.Name][1] || result == failed
	}
}

func (k *kernel) InMemory(string, []byte) (blockdev.Number, io.Closer, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.dirty = append(k.dirty, &[regions]bool{0: true})
	return blockdev.Number{Major: logMajor, Minor: uint32(len(k.dirty) - 1)}, io.NopCloser(nil), nil
}

type disk struct {
	*kernel
	number blockdev.Number
}

func (k *kernel) Open(path string, _ bool) (Disk, error) {
	d, _ := k.Resolve(path)
	return disk{k, d.Number}, nil
}

var errIO = errors.New("no answer")

func (d disk) do(r request) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.submit(d.number, r) != done {
		return errIO
	}
	return nil
}

func (d disk) ReadAt(p []byte, offset int64) (int, error) {
	var value uint64
	err := d.do(request{region: int(offset / chunkSize), read: &value})
	binary.LittleEndian.PutUint64(p, value)
	return len(p), err
}

func (d disk) WriteAt(p []byte, offset int64) (int, error) {
	return len(p), d.do(request{region: int(offset / chunkSize), value: binary.LittleEndian.Uint64(p)})
}

func (d disk) Sync() error           { return d.do(request{region: -1}) }
func (disk) Close() error            { return nil }
func (disk) BlockSize() (int, error) { return 512, nil }

// links are the kernel as Links, whose Remove is not that of the Mapper.
type links struct{ *kernel }

func queueName(leg Leg) string { return "queue-" + leg.AttachmentID + ".leg" }

func (l links) Observe(leg Leg) (Link, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	queue := l.named(queueName(leg))
	switch {
	case queue.Target != devmapper.Multipath:
		return Link{Away: errIO}, nil
	case queue.Backing.Major != namespaceMajor || !l.connections[queue.Backing.Minor].works():
		return Link{Queue: queue, Away: errIO}, nil
	}
	return Link{Queue: queue}, nil
}

func (l links) Up(_ context.Context, leg *Leg) (Link, error) {
	l.mu.Lock()
	c := &connection{replica: l.replicas[leg.Name], attachment: leg.AttachmentID}
	l.connections = append(l.connections, c)
	number, works := blockdev.Number{Major: namespaceMajor, Minor: uint32(len(l.connections) - 1)}, c.works()
	l.mu.Unlock()
	var err error
	if !works {
		return Link{}, errIO
	} else if l.named(queueName(*leg)).Name == "" {
		err = l.Create(queueName(*leg))
	}
	if err == nil {
		err = l.Load(queueName(*leg), devmapper.Table{Target: devmapper.Multipath, Backing: number, Size: regions * chunkSize})
	}
	link, _ := l.Observe(*leg)
	return link, err
}

func (l links) Repair(_ context.Context, leg *Leg) (string, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if r := l.replicas[leg.Name]; !r.cut && (r.admitted != leg.AttachmentID || r.lostCache()) {
		return "it has ended", nil
	}
	return "", nil
}

func (links) Grow(context.Context, Leg, int64) error { return nil }

func (l links) Disconnect(_ context.Context, leg Leg) error {
	if err := l.effect(); err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, c := range l.connections {
		c.closed = c.closed || c.name == leg.Name
	}
	return nil
}

func (l links) Redirect(_ context.Context, leg Leg, to devmapper.Device) error {
	if l.named(queueName(leg)).Target != devmapper.Multipath {
		return nil
	}
	return l.Load(queueName(leg), devmapper.Table{Target: devmapper.Multipath, Backing: to.Number, Size: to.Size})
}

func (l links) Remove(_ context.Context, leg Leg) error {
	if l.named(queueName(leg)).Name == "" {
		return nil
	}
	return l.Load(queueName(leg), devmapper.Table{Target: devmapper.Dead})
}
