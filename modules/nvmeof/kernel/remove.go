package kernel

import (
	"context"
	"fmt"

	"github.com/distort-io/distort/modules/nvmeof"
)

// Remove implements nvmeof.Target. The subsystem goes in the order of the fence,
// so that nothing is in flight to the devices when Remove answers. At the end it
// sweeps up what serves nobody: ports within the range of IDs, and hosts without
// a link and without somebody else's key. A call that was killed half way leaves such things,
// and only a sweep finds them.
func (t *Target) Remove(ctx context.Context, nqn string) (nvmeof.Report, error) {
	if _, err := nvmeof.ParseNQN(nqn); err != nil {
		return nvmeof.Report{}, err
	}
	return change(ctx, t, nqn, func(s *session) (nvmeof.Report, error) {
		err := s.remove(nqn)
		if err != nil {
			err = fmt.Errorf("remove %s: %w", nqn, err)
		}
		return nvmeof.Report{Changes: s.changes}, err
	})
}

func (s *session) remove(nqn string) error {
	sub, _, err := s.t.load(nqn)
	if err != nil {
		return err
	}
	if sub != nil {
		if _, err := s.takeDown(sub); err != nil {
			return err
		}
	}
	if err := s.share(s.sweep); err != nil {
		return err
	}
	return s.absent(nqn)
}

func (s *session) sweep() error {
	ports, err := s.t.readPorts()
	if err != nil {
		return err
	}
	for _, p := range ports {
		if s.t.ownUnused(p) {
			if err := s.rmdir(p.dir); err != nil {
				return err
			}
		}
	}
	r := reader{from: s.t.fs}
	hosts := r.names("hosts")
	if len(hosts) == 0 {
		return r.err
	}
	linked := s.t.linkedHosts()
	for _, host := range hosts {
		if linked[host] {
			continue
		}
		if err := s.forgetHost(host); err != nil {
			return err
		}
	}
	return r.err
}

// linkedHosts has those that a subsystem admits. It may lack some: the kernel removes no host that is linked.
func (t *Target) linkedHosts() map[string]bool {
	cached, linked := t.cached(), map[string]bool{}
	names, _ := cached.ReadDir("subsystems")
	for _, nqn := range names {
		r := reader{from: cached}
		for _, host := range r.links(join("subsystems", nqn, "allowed_hosts"), cached) {
			linked[host] = true
		}
	}
	return linked
}
