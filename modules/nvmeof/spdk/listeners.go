package spdk

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"syscall"
	"time"

	"github.com/distort-io/distort/modules/nvmeof"
	"github.com/distort-io/distort/modules/nvmeof/internal/together"
	"github.com/distort-io/distort/modules/nvmeof/spdk/internal/wire"
	"github.com/distort-io/distort/modules/nvmeof/spdk/rpc"
)

// EnsureAll implements nvmeof.Target.
func (t *Target) EnsureAll(ctx context.Context, each time.Duration, want []nvmeof.Subsystem) []error {
	errs := together.Silently(ctx, each, t, want)
	step := func(what func(*session, nvmeof.Subsystem) error) {
		errs = together.Each(len(want), func(i int) error {
			if errs[i] != nil {
				return errs[i]
			}
			_, err := change(ctx, t, want[i].NQN, func(s *session) (struct{}, error) {
				return struct{}{}, what(s, want[i])
			})
			if err != nil {
				err = fmt.Errorf("ensure %s: %w", want[i].NQN, err)
			}
			return err
		})
	}
	step((*session).open)
	step((*session).verify)
	return errs
}

// open makes a subsystem reachable that is right but for its listeners. Between
// the first and the last one, hosts of the last are turned away, so it does no
// more than that.
func (s *session) open(want nvmeof.Subsystem) error {
	sub, err := s.read()
	if err != nil {
		return err
	}
	if sub == nil {
		return fmt.Errorf("open: %w", nvmeof.ErrNotFound)
	}
	return s.ensureListeners(*sub, want)
}

// listenerParams are the parameters of the methods for one listener.
type listenerParams struct {
	NQN     string       `json:"nqn"`
	Address wire.Address `json:"listen_address"`
}

// ensureListeners makes the subsystem reachable on the wanted listeners and on no other. Wrong ones go
// last, so that a listener that is refused costs none that works, unless they hold a wanted address.
func (s *session) ensureListeners(sub wire.Subsystem, want nvmeof.Subsystem) error {
	have := map[nvmeof.Listener]bool{}
	var wrong []wire.Address
	for _, a := range sub.Listeners {
		if l, ok := port(a).Listener(); ok && slices.Contains(want.Listeners, l) {
			have[l] = true
		} else {
			wrong = append(wrong, a)
		}
	}
	for _, l := range want.Listeners {
		if have[l] {
			continue
		}
		if err := s.ensureTransport(l.Transport); err != nil {
			return err
		}
		var err error
		if wrong, err = s.removeListeners(wrong, func(a wire.Address) bool { return holds(a, l) }); err != nil {
			return err
		}
		if err := s.addListener(l); err != nil {
			return err
		}
	}
	_, err := s.removeListeners(wrong, func(wire.Address) bool { return true })
	return err
}

// holds reports whether a listener keeps another from binding: one of them has every address of a port.
func holds(a wire.Address, l nvmeof.Listener) bool {
	have, ok := port(a).Listener()
	return !ok || have.Transport == l.Transport && have.Port == l.Port && (have.Address.IsUnspecified() || l.Address.IsUnspecified())
}

// removeListeners removes some, and returns the others.
func (s *session) removeListeners(all []wire.Address, which func(wire.Address) bool) (left []wire.Address, _ error) {
	for _, a := range all {
		if !which(a) {
			left = append(left, a)
		} else if err := s.removeListener(a); err != nil {
			return nil, err
		}
	}
	return left, nil
}

func (s *session) removeListener(a wire.Address) error {
	return s.do(effect{
		change: nvmeof.Change{Action: nvmeof.ActionUnlink, Object: s.object(fmt.Sprintf("listener %s %s %s", a.Transport, a.Address, a.Service))},
		method: "nvmf_subsystem_remove_listener",
		params: listenerParams{s.nqn, a},
		done:   func(sub *wire.Subsystem) bool { return sub != nil && !slices.Contains(sub.Listeners, a) },
	})
}

func (s *session) addListener(l nvmeof.Listener) error {
	err := s.do(effect{
		change: nvmeof.Change{Action: nvmeof.ActionLink, Object: s.object("listener " + l.String())},
		method: "nvmf_subsystem_add_listener",
		params: listenerParams{s.nqn, address(l)},
		done: func(sub *wire.Subsystem) bool {
			return sub != nil && slices.ContainsFunc(sub.Listeners, func(a wire.Address) bool {
				have, ok := port(a).Listener()
				return ok && have == l
			})
		},
	})
	var refused *rpc.Error
	if errors.As(err, &refused) {
		return explain(s.ctx, l, err)
	}
	return err
}

// explain says why SPDK refused a listener, which it does not tell, by trying the
// address itself: SPDK runs on this host.
func explain(ctx context.Context, l nvmeof.Listener, refused error) error {
	var try net.ListenConfig
	probe, err := try.Listen(ctx, "tcp", netip.AddrPortFrom(l.Address, l.Port).String())
	if err == nil {
		probe.Close()
	}
	switch {
	case errors.Is(err, syscall.EADDRNOTAVAIL):
		return fmt.Errorf("%w: %w", nvmeof.ErrAddressNotLocal, refused)
	case errors.Is(err, syscall.EADDRINUSE) && l.Transport == nvmeof.TCP:
		return fmt.Errorf("%w: %w", nvmeof.ErrAddressInUse, refused)
	case l.Transport == nvmeof.RDMA:
		return fmt.Errorf("%w: no rdma device has this address: %w", nvmeof.ErrTransportUnavailable, refused)
	}
	return refused
}
