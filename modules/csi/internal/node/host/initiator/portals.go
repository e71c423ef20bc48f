package initiator

import (
	"fmt"
	"net/netip"
	"path/filepath"
	"strconv"
	"strings"
	"sync"

	"golang.org/x/sys/unix"
)

// portalCache knows where each controller is connected, so that the attribute address is
// read as seldom as possible. NVMe/TCP answers that read from the admin queue's socket, and
// checks that the queue is live before it takes the queue's lock: a read that meets the end
// of the connection dereferences a released socket and panics the kernel (seen on 6.12).
//
// The portal of a controller that this process connected is known without a read. That of
// any other is read once, and not while the controller is being torn down or deleted.
type portalCache struct {
	// mu is held across a read, so that no deletion begins meanwhile.
	mu sync.Mutex
	// byName has at most one entry for each instance number, which the kernel reuses.
	byName map[string]cachedPortal
	// deleting counts the running writes to delete_controller, by the controller's name.
	deleting map[string]int
}

type cachedPortal struct {
	of     objectID
	portal Portal
}

// objectID distinguishes a controller from an earlier one of the same name. sysfs never reuses an
// inode number; the time of birth covers the filesystems of tests, which do.
type objectID struct {
	inode uint64
	born  unix.StatxTimestamp
}

// identify returns false when the controller has gone.
func identify(dir string) (objectID, bool, error) {
	var st unix.Statx_t
	err := unix.Statx(unix.AT_FDCWD, dir, 0, unix.STATX_INO|unix.STATX_BTIME, &st)
	if vanished(err) {
		return objectID{}, false, nil
	}
	if err != nil {
		return objectID{}, false, fmt.Errorf("stat %s: %w", dir, err)
	}
	return objectID{st.Ino, st.Btime}, true, nil
}

// connected records the portal of a controller that this process has made.
func (pc *portalCache) connected(dir string, p Portal) error {
	id, exists, err := identify(dir)
	if exists {
		pc.mu.Lock()
		defer pc.mu.Unlock()
		pc.byName[filepath.Base(dir)] = cachedPortal{id, p}
	}
	return err
}

// deletion keeps the controller's address from being read until done is called.
func (pc *portalCache) deletion(c controller) (done func()) {
	add := func(n int) {
		pc.mu.Lock()
		defer pc.mu.Unlock()
		if pc.deleting[c.name] += n; pc.deleting[c.name] == 0 {
			delete(pc.deleting, c.name)
		}
	}
	add(1)
	return func() { add(-1) }
}

// fill gives the controllers their portals. One that is not cached is read if mayRead
// allows it, and stays unknown otherwise.
func (pc *portalCache) fill(controllers []controller, mayRead func(controller) bool) error {
	pc.mu.Lock()
	defer pc.mu.Unlock()
	for n, c := range controllers {
		id, exists, err := identify(c.dir)
		if err != nil {
			return err
		}
		cached, known := pc.byName[c.name]
		if !exists || !known || cached.of != id {
			if !exists || pc.deleting[c.name] > 0 || !mayRead(c) {
				continue
			}
			address, err := attribute(c.dir, "address")
			if err != nil {
				return fmt.Errorf("controller %s: %w", c.name, err)
			}
			cached = cachedPortal{id, parseAddress(Transport(c.transport), address)}
			pc.byName[c.name] = cached
		}
		controllers[n].portal = cached.portal
	}
	return nil
}

// parseAddress reads the attribute address, "traddr=10.0.0.1,trsvcid=4420,src_addr=…".
func parseAddress(transport Transport, text string) Portal {
	p := Portal{Transport: transport}
	for field := range strings.SplitSeq(text, ",") {
		key, value, _ := strings.Cut(field, "=")
		switch key {
		case "traddr":
			p.Address, _ = netip.ParseAddr(value)
		case "trsvcid":
			port, _ := strconv.ParseUint(value, 10, 16)
			p.Port = uint16(port)
		}
	}
	return p
}

// withPortals fills in the portals of controllers. A controller that waits
// to reconnect has no live queue, and is safe to read. One that a connect of this process is
// still making is not, because that connect may fail; it records the portal itself.
func (i *Initiator) withPortals(controllers []controller) error {
	return i.portals.fill(controllers, func(c controller) bool {
		if c.state != stateConnecting {
			return c.state == stateLive
		}
		nqn, err := attribute(c.dir, "subsysnqn")
		return err == nil && len(i.connecting(nqn)) == 0
	})
}

// writeAttribute writes an attribute of a controller.
func (i *Initiator) writeAttribute(c controller, name, value string) error {
	if name == deleteAttribute {
		defer i.portals.deletion(c)()
	}
	return i.kernel.WriteAttribute(filepath.Join(c.dir, name), value)
}
