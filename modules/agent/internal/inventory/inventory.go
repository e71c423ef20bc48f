// Package inventory reads what hardware a storage node has: its local NVMe
// drives, the block devices that an administrator named, what uses them, and the
// addresses a target can listen on. It reads sysfs and procfs and never runs a
// program. It avoids attributes that make the kernel send a command to a drive (nuse,
// hwmon), because such a read hangs on a dead controller; the one exception is the
// serial number of a named virtio disk (see serialCache).
//
// A scan that could not see everything says so (Complete is false): what is
// missing from it must not be taken for absent.
package inventory

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"sync"
)

// Roots are where the pseudo file systems of the host are mounted.
type Roots struct {
	Sys  string // /sys
	Proc string // /proc of the host's first process, not of a container
	Dev  string // /dev
}

// HostRoots are the mount points on an ordinary host.
func HostRoots() Roots { return Roots{Sys: "/sys", Proc: "/proc", Dev: "/dev"} }

// Config is what a Reader is made with.
type Config struct {
	Roots Roots
	// Deny lists drives that are never inventory, each by exact
	// serial number or by PCI address.
	Deny []string
	// SharedSerials are patterns, as for path.Match, of serial numbers that several NVMe drives have.
	SharedSerials []string
	// BlockDevices are the paths, below /dev, of further devices for the inventory.
	BlockDevices []string
	// NodeName makes derived serial numbers unique across nodes; required with
	// BlockDevices.
	NodeName string
	// Namer may be nil. Drives then have the serial numbers that are detected.
	Namer Namer
	// DeviceNumber returns the number of the block device that a path leads to;
	// nil means the host's.
	DeviceNumber func(path string) (DevNum, error)
	// TCPInterface is the network interface that NVMe/TCP targets listen on; empty
	// means TCPAddresses.
	TCPInterface string
	// TCPAddresses are the node's own addresses, used when TCPInterface is empty.
	TCPAddresses []string
	// RDMAInterfaces, RDMANetworks and TCPNetworks narrow the portals to those on one of these
	// network interfaces, and in one of these CIDRs. An empty list allows all.
	RDMAInterfaces, RDMANetworks, TCPNetworks []string
	// Addresses answers which addresses an interface has; nil means the host's.
	Addresses Addresses
}

// Reader reads the inventory of one node. It is safe for concurrent use.
type Reader struct {
	roots Roots
	deny  map[string]bool
	tcp   tcpSource
	addrs Addresses

	rdmaFilter, tcpFilter portalFilter

	node          string
	blockDevices  []string
	deviceNumber  func(path string) (DevNum, error)
	virtioSerials *serialCache
	shared        []string
	namer         Namer
	// spares has the volume group of each named partition, by its kernel name.
	spares sync.Map

	drives  func(context.Context) Scan
	portals func(context.Context) PortalScan
}

// New returns a Reader. It fails on a configuration that can never work, such as
// an address that is not one.
func New(c Config) (*Reader, error) {
	if c.Roots.Sys == "" || c.Roots.Proc == "" || c.Roots.Dev == "" {
		return nil, fmt.Errorf("inventory roots: sys %q, proc %q and dev %q must all be set", c.Roots.Sys, c.Roots.Proc, c.Roots.Dev)
	}
	deny := map[string]bool{}
	for _, d := range c.Deny {
		d = strings.TrimSpace(d)
		if d == "" {
			return nil, errors.New("deny-list: an entry is empty; it must be a serial number or a PCI address")
		}
		if pciAddress.MatchString(strings.ToLower(d)) {
			d = strings.ToLower(d)
		}
		deny[d] = true
	}
	for _, pattern := range c.SharedSerials {
		if _, err := filepath.Match(pattern, ""); err != nil {
			return nil, fmt.Errorf("shared serial number %q: must be a serial number, in which * stands for any text: %w", pattern, err)
		}
	}
	tcp, err := parseTCPSource(c.TCPInterface, c.TCPAddresses)
	if err != nil {
		return nil, err
	}
	rdmaFilter, err := parsePortalFilter("RDMA", c.RDMAInterfaces, c.RDMANetworks)
	if err != nil {
		return nil, err
	}
	tcpFilter, err := parsePortalFilter("TCP", nil, c.TCPNetworks)
	if err != nil {
		return nil, err
	}
	addrs := c.Addresses
	if addrs == nil {
		addrs = HostAddresses{}
	}
	for _, path := range c.BlockDevices {
		if err := CheckBlockDevicePath(path); err != nil {
			return nil, fmt.Errorf("block device %q: %w", path, err)
		}
	}
	if len(c.BlockDevices) > 0 && c.NodeName == "" {
		return nil, errors.New("node name: must be set with block devices, whose serial numbers derive from it")
	}
	if c.DeviceNumber == nil {
		c.DeviceNumber = deviceNumber
	}
	r := &Reader{
		roots: c.Roots, deny: deny, tcp: tcp, addrs: addrs, rdmaFilter: rdmaFilter, tcpFilter: tcpFilter, namer: c.Namer,
		shared: c.SharedSerials, node: c.NodeName, blockDevices: c.BlockDevices, deviceNumber: c.DeviceNumber, virtioSerials: &serialCache{byDir: map[string]cachedSerial{}},
	}
	r.drives, r.portals = shareScan(r.scanDrives), shareScan(r.scanPortals)
	return r, nil
}

// Source is a part of the host that a scan reads.
type Source string

// Sources.
const (
	SourceNVMe      Source = "nvme"      // /sys/class/nvme
	SourcePCI       Source = "pci"       // /sys/bus/pci/devices
	SourceBlock     Source = "block"     // named block devices
	SourceSPDK      Source = "spdk"      // SPDK's drives
	SourceRDMA      Source = "rdma"      // /sys/class/infiniband
	SourceAddresses Source = "addresses" // network interfaces
)

// Problem is something a scan could not use, in words for an administrator.
type Problem struct {
	Source Source
	// Subject is what has the problem: a controller, PCI address, RDMA port or
	// interface.
	Subject string
	// Serial is the drive's serial number where it is known.
	Serial string
	// Message says what is wrong and which rule it breaks.
	Message string
}

func (p Problem) String() string {
	return fmt.Sprintf("%s %s: %s", p.Source, p.Subject, p.Message)
}

func (r *Reader) sys(elem ...string) string {
	return filepath.Join(append([]string{r.roots.Sys}, elem...)...)
}

func (r *Reader) proc(elem ...string) string {
	return filepath.Join(append([]string{r.roots.Proc}, elem...)...)
}
