package nfs

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"regexp"
	"strings"
	"syscall"

	"github.com/moby/sys/mountinfo"
)

// readExports reads etab, by path.
func (s *Server) readExports(context.Context) (map[string][]entry, error) {
	text, err := s.read(etab)
	out := map[string][]entry{}
	for _, e := range parseEntries(text) {
		out[e.path] = append(out[e.path], e)
	}
	return out, err
}

// device is the number of a mounted filesystem.
type device struct{ major, minor uint32 }

// mount is a line of mountinfo (proc_pid_mountinfo(5)).
type mount struct {
	source string
	device device
}

// readMounts reads those of the node by path, of each the one on top.
func (s *Server) readMounts(context.Context) (map[string]mount, error) {
	text, err := s.node.ReadFile(mountTable)
	if err != nil {
		return nil, err
	}
	all, err := mountinfo.GetMountsFromReader(strings.NewReader(text), nil)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", mountTable, err)
	}
	out := map[string]mount{}
	for _, m := range all {
		out[m.Mountpoint] = mount{source: m.Source, device: device{uint32(m.Major), uint32(m.Minor)}}
	}
	return out, nil
}

// client is one that nfsd keeps state for.
type client struct {
	dir, address string
	// uses has the filesystems of which it has opens, locks or delegations.
	uses map[device]bool
}

// What is read of a client's files info and states (fs/nfsd/nfs4state.c).
var (
	clientAddress = regexp.MustCompile(`(?m)^address: "(.*)"`)
	superblock    = regexp.MustCompile(`(?m)^- 0x[^"\n]*superblock: "([0-9a-f]+:[0-9a-f]+):`)
)

// clients reads nfsd's list of them.
func (s *Server) clients() ([]client, error) {
	names, err := s.node.ReadDir(clientsDir)
	if err != nil {
		return nil, unlessAbsent(err)
	}
	var out []client
	for _, name := range names {
		switch c, err := s.client(clientsDir + "/" + name); {
		case errors.Is(err, fs.ErrNotExist), errors.Is(err, syscall.ENXIO): // it has just gone
		case err != nil:
			return nil, err
		default:
			out = append(out, c)
		}
	}
	return out, nil
}

func (s *Server) client(dir string) (client, error) {
	info, err := s.node.ReadFile(dir + "/info")
	if err != nil {
		return client{}, err
	}
	m := clientAddress.FindStringSubmatch(info)
	if m == nil {
		return client{}, fmt.Errorf("%s/info has no address", dir)
	}
	from, err := netip.ParseAddrPort(m[1])
	if err != nil {
		return client{}, fmt.Errorf("%s/info: %w", dir, err)
	}
	states, err := s.node.ReadFile(dir + "/states")
	c := client{dir: dir, address: from.Addr().Unmap().String(), uses: map[device]bool{}}
	for _, m := range superblock.FindAllStringSubmatch(states, -1) {
		var d device
		if _, err := fmt.Sscanf(m[1], "%x:%x", &d.major, &d.minor); err != nil {
			return client{}, fmt.Errorf("%s/states: %w", dir, err)
		}
		c.uses[d] = true
	}
	return c, err
}
