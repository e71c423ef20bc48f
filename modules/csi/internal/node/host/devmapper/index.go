package devmapper

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
)

// index knows the names of the devices, because the kernel walks through all of them to find those with a prefix.
type index struct {
	mu sync.Mutex
	// entries are sorted by name, and may include devices that are gone.
	entries []*entry
	// listed is set once the kernel was asked.
	listed bool
}

type entry struct {
	name string
	// device is what Survey has read when the kernel had listed it so. A zero as stands for an outdated one.
	device Device
	as     Listed
}

// Listed is a device in the kernel's list.
type Listed struct {
	Name   string
	Number blockdev.Number
	events uint32
}

func (x *index) find(name string) (int, bool) {
	return slices.BinarySearchFunc(x.entries, name, func(e *entry, name string) int { return strings.Compare(e.name, name) })
}

// touch notes that a device may be new or changed.
func (x *index) touch(name string) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if i, known := x.find(name); known {
		x.entries[i].as = Listed{}
	} else {
		x.entries = slices.Insert(x.entries, i, &entry{name: name})
	}
}

// Names asks the kernel for the devices whose names have a prefix. It opens none of them.
func (l *Linux) Names(prefix string) ([]Listed, error) { return l.names(prefix, 0) }

func (l *Linux) names(prefix string, expected int) ([]Listed, error) {
	const entrySize = 160
	// Linux filters by the prefix from version 5.13 on.
	_, data, err := l.ioctl(unix.DM_LIST_DEVICES, prefix, unix.DmIoctl{Data_size: uint32(expected * entrySize)}, nil)
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, unix.ENODEV) {
		return nil, nil // the kernel has no device mapper
	} else if err != nil {
		return nil, fmt.Errorf("list the devices of the device mapper: %w", err)
	}
	found := make([]Listed, 0, expected)
	// An entry is a struct dm_name_list: the number, the offset of the next entry, the name, and the aligned count of events.
	const nextAt, nameAt, alignment = 8, 12, 8
	for more := len(data) > nameAt && binary.NativeEndian.Uint64(data) != 0; more; {
		if dev, name := binary.NativeEndian.Uint64(data), unix.ByteSliceToString(data[nameAt:]); strings.HasPrefix(name, prefix) {
			events := binary.NativeEndian.Uint32(data[(nameAt+len(name)+alignment)/alignment*alignment:])
			found = append(found, Listed{name, blockdev.Number{Major: unix.Major(dev), Minor: unix.Minor(dev)}, events})
		}
		next := binary.NativeEndian.Uint32(data[nextAt:])
		data, more = data[next:], next != 0
	}
	return found, nil
}

// relist returns the kernel's list, in the order of the entries. It is called with the lock of the index.
func (l *Linux) relist() ([]Listed, error) {
	x := &l.index
	all, err := l.names("", len(x.entries))
	if err != nil {
		return nil, err
	}
	slices.SortFunc(all, func(a, b Listed) int { return strings.Compare(a.Name, b.Name) })
	entries := make([]*entry, len(all))
	for i, listed := range all {
		if at, known := x.find(listed.Name); known {
			entries[i] = x.entries[at]
		} else {
			entries[i] = &entry{name: listed.Name}
		}
	}
	x.entries, x.listed = entries, true
	return all, nil
}

func (l *Linux) knownNames(prefix string) (names []string, err error) {
	x := &l.index
	x.mu.Lock()
	defer x.mu.Unlock()
	if !x.listed {
		_, err = l.relist()
	}
	for i, _ := x.find(prefix); i < len(x.entries) && strings.HasPrefix(x.entries[i].name, prefix); i++ {
		names = append(names, x.entries[i].name)
	}
	return names, err
}

// List implements Mapper.
func (l *Linux) List(prefix string) (found []Device, err error) {
	names, err := l.knownNames(prefix)
	for _, name := range names {
		switch d, err := l.read(name); {
		case err == nil:
			found = append(found, d)
		case !errors.Is(err, unix.ENXIO): // else it was removed
			return nil, fmt.Errorf("read the table of %s: %w", name, err)
		}
	}
	return found, err
}

// Survey implements Mapper.
func (l *Linux) Survey(prefixes ...string) (Devices, error) {
	l.index.mu.Lock()
	defer l.index.mu.Unlock()
	all, err := l.relist()
	found := make(Devices, 0, len(all))
	for i, listed := range all {
		if !slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(listed.Name, prefix) }) {
			continue
		}
		e := l.index.entries[i]
		if e.as != listed {
			d, err := l.read(listed.Name)
			if errors.Is(err, unix.ENXIO) {
				continue
			} else if err != nil {
				return nil, fmt.Errorf("read the table of %s: %w", listed.Name, err)
			}
			e.device, e.as = d, listed
		}
		found = append(found, e.device)
	}
	return found, err
}
