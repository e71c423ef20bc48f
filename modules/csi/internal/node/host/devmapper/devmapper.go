// Package devmapper manages device-mapper devices that pass I/O on to other devices.
package devmapper

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"sort"
	"strings"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
)

// Modules are the kernel modules that the targets need.
var Modules = []string{"dm-multipath", "dm-round-robin"}

// Target is what a device does with I/O. It is empty for a device without a table.
type Target string

// The targets.
const (
	// Linear passes I/O on, and errors back.
	Linear Target = "linear"
	// Multipath has Paths paths to the same device, and uses one at a time. A path fails at an error that another
	// might not have; errors such as "no space" or a medium error are passed back. Without a path it queues all I/O.
	// The kernel lets neither Linear nor Mirror replace it.
	Multipath Target = "multipath"
	// Gate is Multipath with one path. So the first error closes it, and all I/O then waits until it is reinstated.
	Gate Target = "gate"
	// Mirror writes to all its legs, and reads from the first that has not failed.
	Mirror Target = "mirror"
	// Dead fails all I/O. It is the kernel's multipath without a path, because its target "error" reports
	// success for a flush. Earlier versions used that one, which is read as Dead too.
	Dead Target = "dead"
)

// inKernel is the kernel's name of the target.
func (t Target) inKernel() string {
	if t == Dead || t == Gate {
		return string(Multipath)
	}
	return string(t)
}

// Paths is how many the target Multipath has. It forbids the device below to retry, so I/O that is in flight when a
// link is lost fails a path. On the next path that I/O waits in the device. So the kernel rides out this many
// outages, less one, before a program has to reinstate the paths.
const Paths = 8

// Table is one target for the whole device, but see AlsoFlushes.
type Table struct {
	Target Target
	// Backing is zero for the targets Dead and Mirror.
	Backing blockdev.Number
	// Local may name a further device with the same data for the target Multipath. I/O goes there until it has failed a
	// request, and to Backing from then on.
	Local  blockdev.Number
	Mirror MirrorTable
	// Size is in bytes.
	Size int64
	// AlsoFlushes may name a second device for the target Linear. That device gets every flush too, and its error
	// fails the flush. For that the table maps a few more sectors after Size, which must get no I/O.
	AlsoFlushes blockdev.Number

	// deadEnd is set only while Linux.Load loads the target Dead on an older kernel.
	deadEnd blockdev.Number
}

// Device is a device of the device mapper.
type Device struct {
	// Name is the one that it was created with, and Path its device node.
	Name, Path string
	Number     blockdev.Number
	Table
	// FailedPaths and Queueing are the state of the targets Multipath and Gate. FailedPaths counts only those to Backing.
	FailedPaths int
	// LocalFailed is true if I/O does not go to Table.Local any more. Only a Load changes that.
	LocalFailed bool
	Queueing    bool
	MirrorStatus
	// Suspended: it has no I/O in flight, and new I/O waits.
	Suspended bool
	// Parked: see Mapper.Park. It is Queueing and not Suspended, but fails read-ahead.
	Parked bool
	// Interrupted: a Load has not finished, and has left its table beside the live one.
	Interrupted bool
}

// Works reports whether the device has a table that can pass I/O on.
func (d Device) Works() bool { return d.Target != "" && d.Target != Dead }

// Spins reports whether I/O to the device keeps a processor busy until it is parked.
func (d Device) Spins() bool { return d.FailedPaths == Paths && d.Queueing && !d.Parked }

// UsesLocal reports whether I/O goes to Table.Local.
func (d Device) UsesLocal() bool { return d.Local != blockdev.Number{} && !d.LocalFailed }

// Stacked reports whether the backing device is one of the device mapper too.
func (d Device) Stacked() bool { return d.Works() && d.Backing.Major == d.Number.Major }

// Node is the kernel's name, such as dm-3.
func (d Device) Node() string { return filepath.Base(d.Path) }

// Devices are sorted by name.
type Devices []Device

// With returns those whose name has this prefix.
func (all Devices) With(prefix string) Devices {
	from := sort.Search(len(all), func(i int) bool { return all[i].Name >= prefix })
	to := from
	for to < len(all) && strings.HasPrefix(all[to].Name, prefix) {
		to++
	}
	return all[from:to:to]
}

// Sorted sorts devices in place.
func Sorted(all []Device) Devices {
	slices.SortFunc(all, func(a, b Device) int { return strings.Compare(a.Name, b.Name) })
	return all
}

// Mapper has the effects; Linux is the real one.
type Mapper interface {
	// List returns the devices whose name has this prefix. It opens none, and does not wait for I/O.
	// One that another process has created since the first call may be missing until the next Survey.
	List(prefix string) ([]Device, error)
	// Survey returns the devices that have one of these prefixes, for a monitor. It reads only those again that have had
	// an event or were changed through this Mapper.
	Survey(prefixes ...string) (Devices, error)
	// Create creates a device without a table.
	Create(name string) error
	// Load replaces the table in one step. It waits for I/O that has reached the backing device.
	// I/O that is queued goes to the new table, and read-ahead that arrives meanwhile fails.
	//
	// If the process is killed during that wait, a Multipath or Gate has stopped queueing. A Mirror goes on
	// working, but its next Load or Remove never returns.
	Load(name string, t Table) error
	// SetQueueing says whether the target Multipath queues I/O while it has no path, or fails it.
	SetQueueing(name string, on bool) error
	// Reinstate makes the target Multipath use its failed paths again.
	Reinstate(d Device) error
	// Hold fails all paths of a Multipath or Gate, so that new I/O waits in it.
	Hold(d Device) error
	// FailLocal sends the new I/O of a Multipath to Backing.
	FailLocal(d Device) error
	// Offered returns the device of another program that has this UUID. It is zero if there is none, or if that program
	// has asked for its removal.
	Offered(uuid string) (Offer, error)
	// Pin keeps an offered device from being removed while use runs. It fails if the device is not offered any more, since
	// its number may be that of another device by now.
	Pin(o Offer, use func() error) error
	// Suspend waits for the I/O that a device has begun, and makes all further I/O wait until Resume or Load.
	// A Multipath without a path is Parked afterwards and not Suspended, since its next change resumes it.
	Suspend(name string) error
	// Resume reports whether the device was still Suspended. It resumes a parked one too. Paths that have failed stay so.
	Resume(name string) (bool, error)
	// Park suspends a Multipath that has no path, since the kernel would otherwise retry its queue in a busy loop.
	// It waits for I/O that has reached the backing device. The next change of the device resumes it.
	Park(name string) error
	// IsOpen reports whether a process, a filesystem or another device has the device open, in any namespace.
	IsOpen(n blockdev.Number) (bool, error)
	// Activity reads the statistics of a device.
	Activity(n blockdev.Number) (Activity, error)
	// WritesInFlight includes flushes and discards. The kernel adds up a counter of each processor without a lock, so
	// the result may be too low if a request ends meanwhile.
	WritesInFlight(blockdev.Number) (int64, error)
	// CountWrites makes a device count writes over its whole size, unless it does. To begin, it waits for the I/O in flight.
	CountWrites(d Device) error
	// Writes fails unless the device counts writes over its whole size.
	Writes(d Device) (Writes, error)
	// ClearWrites fails like Writes. It returns the Writes.Uncounted that later readings have while the counters lose
	// nothing, or in doubt a smaller value, which no reading has. uncountedBefore is the result of the last call, or 0.
	ClearWrites(d Device, uncountedBefore int64) (uncounted int64, _ error)
	// Watch calls changed when a path or a mirror's leg has failed, and at some other times, until ctx ends.
	Watch(ctx context.Context, changed func()) error
	// Remove removes a device, or has the kernel do so when its last user is gone. No such device is success.
	Remove(name string) error
}

const sectorSize = 512

// parameters are the target's part of a table line. The mode bio is the only one that
// stacks on a namespace with native multipath.
func (t Table) parameters() string {
	switch t.Target {
	case Linear:
		return t.Backing.String() + " 0"
	case Mirror:
		return t.Mirror.parameters()
	case Dead:
		if t.deadEnd != (blockdev.Number{}) {
			return deadEndParameters(t.deadEnd)
		}
		return "2 queue_mode bio 0 0 0"
	case Gate:
		return t.queueParameters(1)
	case Multipath:
		return t.queueParameters(Paths)
	}
	return ""
}

func (t Table) queueParameters(paths int) string {
	group := func(device blockdev.Number) string { return " round-robin 0 1 1 " + device.String() + " 1" }
	groups := strings.Repeat(group(t.Backing), paths)
	if t.Local != (blockdev.Number{}) {
		groups = group(t.Local) + groups
		paths++
	}
	return fmt.Sprintf("3 queue_if_no_path queue_mode bio 0 %d 1", paths) + groups
}

// parse reads the target's parts of the lines that `dmsetup table` and `dmsetup status` show.
func (d *Device) parse(table, status string) (err error) {
	if d.Target == Mirror {
		return d.parseMirror(table, status)
	}
	fields := strings.Fields(table)
	isDeadEnd := slices.Contains(fields, deadEndMark)
	queueing := slices.Contains(fields, "queue_if_no_path")
	devices := slices.DeleteFunc(fields, func(f string) bool { return !strings.Contains(f, ":") })
	if len(devices) == 0 || isDeadEnd {
		d.Target = Dead
		return nil
	}
	failures := func(device string) int { return strings.Count(status, " "+device+" F ") }
	switch strings.Count(table, "round-robin") {
	case 1:
		d.Target = Gate
	case Paths + 1:
		d.LocalFailed = failures(devices[0]) > 0
		if d.Local, err = blockdev.ParseNumber(devices[0]); err != nil {
			return err
		}
		devices = devices[1:]
	}
	d.Queueing = queueing
	d.FailedPaths = failures(devices[0])
	d.Backing, err = blockdev.ParseNumber(devices[0])
	return err
}
