package nvmet

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/api/identity"
)

// probeHost exists for a moment, to show which attributes the kernel gives a host.
const probeHost = "nqn.2026-01.io.distort:probe"

// Linux is the target of this machine.
type Linux struct {
	// Sys is where sysfs is mounted.
	Sys string
	// Scratch is where configfs is mounted if Sys does not show it. A container misses a mount that the host makes after its start.
	Scratch string
	// Load loads Module. It may be nil.
	Load func(context.Context)

	mounting sync.Mutex
	// ports is held while a port is chosen, linked or removed.
	ports sync.Mutex
}

var _ Target = (*Linux)(nil)

var errNoModule = fmt.Errorf("the kernel module %s is not loaded", Module)

// root returns the target's directory in configfs.
func (l *Linux) root() (string, error) {
	l.mounting.Lock()
	defer l.mounting.Unlock()
	for _, mount := range []string{filepath.Join(l.Sys, "kernel", "config"), l.Scratch} {
		if dir := filepath.Join(mount, "nvmet"); exists(dir) {
			return dir, nil
		}
	}
	if !exists(filepath.Join(l.Sys, "module", "nvmet")) {
		return "", errNoModule
	}
	if err := os.MkdirAll(l.Scratch, 0o700); err != nil {
		return "", err
	}
	if err := unix.Mount("configfs", l.Scratch, "configfs", 0, ""); err != nil {
		return "", fmt.Errorf("mount configfs at %s: %w", l.Scratch, err)
	}
	return filepath.Join(l.Scratch, "nvmet"), nil
}

// Prepare implements Target.
func (l *Linux) Prepare(ctx context.Context) (bool, error) {
	if l.Load != nil && !exists(filepath.Join(l.Sys, "module", "nvmet_tcp")) {
		l.Load(ctx)
	}
	root, err := l.root()
	if err != nil {
		return false, err
	}
	l.ports.Lock()
	defer l.ports.Unlock()
	dir := filepath.Join(root, "hosts", probeHost)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return false, err
	}
	authenticates := exists(filepath.Join(dir, "dhchap_key"))
	return authenticates, os.Remove(dir)
}

// AddressTowards implements Target. It sends nothing.
func (*Linux) AddressTowards(remote netip.Addr) (netip.Addr, error) {
	const discard = 9
	socket, err := net.DialUDP("udp", nil, net.UDPAddrFromAddrPort(netip.AddrPortFrom(remote, discard)))
	if err != nil {
		return netip.Addr{}, fmt.Errorf("find this node's address towards %s: %w", remote, err)
	}
	local := socket.LocalAddr().(*net.UDPAddr).AddrPort().Addr()
	return local.Unmap(), socket.Close()
}

// subsystem is the directory of one, which may not exist.
type subsystem struct{ root, nqn string }

func (s subsystem) path(below ...string) string {
	return filepath.Join(append([]string{s.root, "subsystems", s.nqn}, below...)...)
}

func (s subsystem) namespace(below ...string) string {
	return s.path(append([]string{"namespaces", fmt.Sprint(identity.NSID)}, below...)...)
}

// find reports false if there is no such subsystem.
func (l *Linux) find(nqn string) (subsystem, bool, error) {
	root, err := l.root()
	if errors.Is(err, errNoModule) {
		return subsystem{}, false, nil
	}
	s := subsystem{root, nqn}
	return s, err == nil && exists(s.path()), err
}

// Lookup implements Target.
func (l *Linux) Lookup(nqn string) (Export, bool, error) {
	s, found, err := l.find(nqn)
	if !found {
		return Export{}, false, err
	}
	e := Export{Device: read(s.namespace("device_path"))}
	e.Namespace.NQN, e.Namespace.NSID, e.Namespace.UUID = nqn, identity.NSID, read(s.namespace("device_uuid"))
	if hosts := list(s.path("allowed_hosts")); len(hosts) == 1 {
		e.HostNQN = hosts[0]
	}
	for _, p := range s.ports() {
		e.Portal = p.portal()
	}
	return e, true, nil
}

// Create implements Target. The port comes last, so a host finds either nothing or all.
func (l *Linux) Create(e Export, security Security) error {
	root, err := l.root()
	if err != nil {
		return err
	}
	s := subsystem{root, e.Namespace.NQN}
	// A host that reconnects after a reboot of this node expects the same serial number.
	if err := create(s.path(), attribute{"attr_serial", identity.SubsystemSerial(s.nqn)}); err != nil {
		return err
	}
	if err := s.admit(e.HostNQN, security); err != nil {
		return err
	}
	err = create(s.namespace(), attribute{"device_path", e.Device}, attribute{"device_uuid", e.Namespace.UUID}, attribute{"enable", "1"})
	if err != nil {
		return err
	}
	l.ports.Lock()
	defer l.ports.Unlock()
	return s.listen(e.Portal, security.TLS)
}

// admit links the host before it gets its secrets, so that Remove finds them.
func (s subsystem) admit(host string, security Security) error {
	dir := filepath.Join(s.root, "hosts", host)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	if err := os.Symlink(dir, s.path("allowed_hosts", host)); err != nil || security.Secrets.IsZero() {
		return err
	}
	if err := unix.Chmod(dir, 0o700); err != nil { // configfs lets every user read the secrets
		return fmt.Errorf("chmod %s: %w", dir, err)
	}
	return write(dir,
		attribute{"dhchap_dhgroup", "ffdhe2048"}, attribute{"dhchap_ctrl_key", security.Secrets.Controller()}, attribute{"dhchap_key", security.Secrets.Host()})
}

// Resize implements Target.
func (l *Linux) Resize(nqn string) error {
	s, found, err := l.find(nqn)
	if !found {
		return err
	}
	return write(s.namespace(), attribute{"revalidate_size", "1"})
}

// Remove implements Target. Leaving the port closes the host's sockets. That comes first, because the answer "invalid namespace"
// is no path error, and a queue on the host would pass it on.
func (l *Linux) Remove(nqn string) error {
	s, found, err := l.find(nqn)
	if !found {
		return err
	}
	l.ports.Lock()
	err = s.leavePorts()
	l.ports.Unlock()
	if err != nil {
		return err
	}
	if exists(s.namespace()) {
		if err := write(s.namespace(), attribute{"enable", "0"}); err != nil {
			return err
		}
		if err := os.Remove(s.namespace()); err != nil {
			return err
		}
	}
	for _, host := range list(s.path("allowed_hosts")) {
		if err := errors.Join(os.Remove(s.path("allowed_hosts", host)), os.Remove(filepath.Join(s.root, "hosts", host))); err != nil {
			return err
		}
	}
	return os.Remove(s.path())
}

type attribute struct{ name, value string }

func create(dir string, attributes ...attribute) error {
	if err := os.Mkdir(dir, 0o700); err != nil {
		return err
	}
	return write(dir, attributes...)
}

// write never has a value in its error, since that may be a secret.
func write(dir string, attributes ...attribute) error {
	for _, a := range attributes {
		if err := os.WriteFile(filepath.Join(dir, a.name), []byte(a.value), 0o600); err != nil {
			return err
		}
	}
	return nil
}

// read returns nothing for an attribute that is missing.
func read(path string) string {
	text, _ := os.ReadFile(filepath.Clean(path))
	return strings.TrimSpace(string(text))
}

// list returns nothing for a directory that is missing.
func list(dir string) (names []string) {
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		names = append(names, entry.Name())
	}
	return names
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return !errors.Is(err, fs.ErrNotExist)
}
