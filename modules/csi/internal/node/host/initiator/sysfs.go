package initiator

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
)

// DefaultSysfs is where sysfs is mounted.
const DefaultSysfs = "/sys"

var (
	controllerName = regexp.MustCompile(`^nvme[0-9]+$`)
	// namespaceName leaves out paths (nvme1c2n1), which are hidden and have no
	// device number, and generic devices (ng1n1).
	namespaceName = regexp.MustCompile(`^nvme[0-9]+n[0-9]+$`)
)

// sysfs reads NVMe objects below a root. Objects vanish while they are read;
// one that does is simply not there.
type sysfs struct {
	root string
	// added is Options.Added.
	added func() bool
	// states are the attributes that each round of the monitor reads.
	states blockdev.Polled

	mu sync.Mutex
	// listed is nil when the subsystems must be listed again.
	listed *listing
	// nqns remembers the NQN of each subsystem instance, so that finding one
	// among many opens nothing of the others.
	nqns map[string]knownSubsystem
}

// controller is one connection.
type controller struct {
	name, dir string
	transport string
	state     string
	hostNQN   string
	// portal is the zero Portal unless portalCache has filled it in.
	portal Portal
}

const (
	stateLive       = "live"
	stateConnecting = "connecting"
	deleteAttribute = "delete_controller"
)

// String is for messages.
func (c controller) String() string {
	if c.portal == (Portal{}) {
		return c.name + " " + c.state
	}
	return fmt.Sprintf("%s %s %s", c.name, c.portal, c.state)
}

// goingAway reports whether the controller can no longer become live: deleting,
// "deleting (no IO)" and dead. The kernel accepts a new one beside it.
func (c controller) goingAway() bool {
	return strings.HasPrefix(c.state, "deleting") || c.state == "dead"
}

// namespace is one block device as sysfs shows it.
type namespace struct {
	identity  Identity
	name, dir string
	number    Number
	size      int64 // bytes
	// controller is the only one that reaches the device, where the kernel was
	// started with nvme_core.multipath=N; else empty.
	controller string
}

// String is for messages.
func (n namespace) String() string {
	return fmt.Sprintf("%s nsid %d uuid %s nguid %s", n.name, n.identity.NSID, orNone(n.identity.UUID), orNone(n.identity.NGUID))
}

func orNone(s string) string {
	if s == "" {
		return "none"
	}
	return s
}

// vanished reports whether the error means that the object is gone.
func vanished(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, unix.ENODEV) || errors.Is(err, unix.ENXIO)
}

func (s *sysfs) classDir(class string) string { return filepath.Join(s.root, "class", class) }

// entries lists a directory; one that is not there is empty.
func entries(dir string) ([]entry, error) {
	list, err := readDir(dir)
	if vanished(err) {
		return nil, nil
	}
	return list, err
}

// attribute reads one attribute; one that is not there is empty.
func attribute(dir, name string) (string, error) { return trimmed(readFile(dir + "/" + name)) }

// poll is attribute for one that is read again and again.
func (s *sysfs) poll(dir, name string) (string, error) {
	return trimmed(pollFile(&s.states, dir+"/"+name))
}

func trimmed(text string, err error) (string, error) {
	if vanished(err) {
		return "", nil
	}
	return strings.TrimSpace(text), err
}

// covers reports whether a subsystem has this NQN, or this NQN with a colon and a suffix. So a
// volume's NQN also finds the subsystems of single attachments.
func covers(nqn, subsystem string) bool {
	rest, ok := strings.CutPrefix(subsystem, nqn)
	return ok && (rest == "" || rest[0] == ':')
}

// controllers lists the controllers of the subsystem with this NQN, local
// PCIe ones left out. They are reached through the subsystem: a controller that
// is still being made has no subsystem to ask for.
func (s *sysfs) controllers(nqn string) ([]controller, error) {
	dirs, err := s.subsystems(nqn)
	if err != nil {
		return nil, err
	}
	return controllersOf(dirs)
}

func controllersOf(subsystems []string) ([]controller, error) {
	var found []controller
	for _, dir := range subsystems {
		list, err := controllersIn(dir)
		if err != nil {
			return nil, err
		}
		found = append(found, list...)
	}
	return found, nil
}

func controllersIn(subsystem string) ([]controller, error) {
	list, err := entries(subsystem)
	if err != nil {
		return nil, err
	}
	var found []controller
	for _, entry := range list {
		if !controllerName.MatchString(entry.name) {
			continue
		}
		c, err := readController(entry.name, filepath.Join(subsystem, entry.name))
		if err != nil {
			return nil, err
		}
		// Without a transport it is a link whose controller has gone.
		if c.transport != "" && c.transport != "pcie" {
			found = append(found, c)
		}
	}
	return found, nil
}

func readController(name, dir string) (controller, error) {
	c := controller{name: name, dir: dir}
	for _, a := range []struct {
		name string
		into *string
	}{{"transport", &c.transport}, {"state", &c.state}, {"hostnqn", &c.hostNQN}} {
		text, err := attribute(dir, a.name)
		if err != nil {
			return controller{}, fmt.Errorf("controller %s: %w", name, err)
		}
		*a.into = text
	}
	return c, nil
}

// namespaces lists the block devices of the subsystem instance at dir: its
// heads, and with multipath=N the devices of its fabrics controllers.
func namespaces(dir string, controllers []controller) ([]namespace, error) {
	nqn, err := attribute(dir, "subsysnqn")
	if err != nil {
		return nil, err
	}
	found, err := namespacesIn(dir, nqn, "")
	if err != nil {
		return nil, err
	}
	for _, c := range controllers {
		list, err := namespacesIn(c.dir, nqn, c.name)
		if err != nil {
			return nil, err
		}
		found = append(found, list...)
	}
	return found, nil
}

func namespacesIn(dir, nqn, controller string) ([]namespace, error) {
	list, err := entries(dir)
	if err != nil {
		return nil, err
	}
	var found []namespace
	for _, entry := range list {
		if !namespaceName.MatchString(entry.name) {
			continue
		}
		n, ok, err := readNamespace(entry.name, filepath.Join(dir, entry.name))
		if err != nil {
			return nil, fmt.Errorf("namespace %s: %w", entry.name, err)
		}
		if ok {
			n.identity.NQN, n.controller = nqn, controller
			found = append(found, n)
		}
	}
	return found, nil
}

// readNamespace is false for what has no device node.
func readNamespace(name, dir string) (namespace, bool, error) {
	n := namespace{name: name, dir: dir}
	var dev, size, nsid, hidden string
	for _, a := range []struct {
		name string
		into *string
	}{{"dev", &dev}, {"size", &size}, {"nsid", &nsid}, {"hidden", &hidden}, {"uuid", &n.identity.UUID}, {"nguid", &n.identity.NGUID}} {
		text, err := attribute(dir, a.name)
		if err != nil {
			return namespace{}, false, err
		}
		*a.into = text
	}
	if dev == "" || hidden == "1" || size == "" || nsid == "" {
		return namespace{}, false, nil
	}
	var err error
	if n.number, err = blockdev.ParseNumber(dev); err != nil {
		return namespace{}, false, err
	}
	if n.size, err = parseSize(size); err != nil {
		return namespace{}, false, err
	}
	id, err := strconv.ParseUint(nsid, 10, 32)
	if err != nil {
		return namespace{}, false, fmt.Errorf("nsid %q is not a number", nsid)
	}
	n.identity.NSID = uint32(id)
	return n, true, nil
}

// parseSize returns the bytes of the attribute size.
func parseSize(text string) (int64, error) {
	const sectorSize = 512 // the unit of the attribute, whatever the device's block size
	sectors, err := strconv.ParseInt(text, 10, 64)
	if err != nil || sectors < 0 || sectors > (1<<63-1)/sectorSize {
		return 0, fmt.Errorf("size %q is not a number of sectors", text)
	}
	return sectors * sectorSize, nil
}
