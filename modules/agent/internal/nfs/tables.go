package nfs

import (
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"regexp"
	"strings"
	"syscall"
)

// exports reads etab, by path.
func (s *Server) exports() (map[string][]entry, error) {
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

// mounts reads those of the node by path, of each the one on top.
func (s *Server) mounts() (map[string]mount, error) {
	text, err := s.node.ReadFile(mountinfo)
	if err != nil {
		return nil, err
	}
	out := map[string]mount{}
	for line := range strings.Lines(text) {
		front, back, _ := strings.Cut(line, " - ")
		left, right := strings.Split(front, " "), strings.Split(back, " ")
		if len(left) < 5 || len(right) < 2 {
			return nil, fmt.Errorf("line %q of %s has too few fields", line, mountinfo)
		}
		// The name of a pool may have blanks.
		m := mount{source: strings.ReplaceAll(right[1], `\040`, " ")}
		if _, err := fmt.Sscanf(left[2], "%d:%d", &m.device.major, &m.device.minor); err != nil {
			return nil, fmt.Errorf("line %q of %s: %w", line, mountinfo, err)
		}
		out[left[4]] = m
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
