package kernel

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"syscall"
)

// admit gives the hosts their keys, and then links those that are not on the allow-list yet.
func (s *session) admit(sub *subsystem, hosts []string, keys map[string]hostKeys) error {
	linked := slices.Collect(maps.Values(sub.hostLinks))
	for _, host := range hosts {
		dir, listed := join("hosts", host), slices.Contains(linked, host)
		if !listed {
			if err := s.mkdir(dir); err != nil && !errors.Is(err, fs.ErrExist) {
				return err
			}
		}
		if k, has := keys[host]; has {
			if err := s.setKeys(host, k); err != nil {
				return fmt.Errorf("set the keys of host %s: %w", host, err)
			}
		}
		if listed {
			continue
		}
		name := host
		for sub.hostLinks[name] != "" {
			name += "_" // somebody gave another host's link this name
		}
		if err := s.link(dir, join(sub.dir, "allowed_hosts", name)); err != nil {
			return fmt.Errorf("admit host %s: %w", host, err)
		}
		sub.hostLinks[name] = host
	}
	return nil
}

// forgetHost removes a host's directory, and with it its keys, unless a subsystem links it or
// somebody else has given it a key.
func (s *session) forgetHost(host string) error {
	if foreign, err := s.t.hasForeignKey(host); err != nil || foreign {
		return err
	}
	err := s.rmdir(join("hosts", host))
	if errors.Is(err, syscall.EBUSY) || errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}
