package fencing

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/distort-io/distort/e2e/internal/lab/guest/guestexec"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// subsystem is the one that serves a node's latest attachment.
func (s *stage) subsystem(node string) string {
	if a := s.last[node]; a != nil && a.Status.SubsystemNQN != "" {
		return a.Status.SubsystemNQN
	}
	return s.nqn
}

// connect connects a host, and returns its device.
func (s *stage) connect(ctx context.Context, node string) (string, error) {
	host := s.last[node].Status.HostNQN
	return s.run(ctx, node, "connect", s.subsystem(node), host, identity.HostIDOf(host),
		string(s.portal.Transport), s.portal.Address, strconv.Itoa(int(s.portal.Port)),
		suite.SecretOptions(suite.Secrets(s.t, s.guests[node], s.last[node])))
}

// disconnect ends all that a host has of the volume.
func (s *stage) disconnect(ctx context.Context, node string) {
	s.t.Helper()
	nqn := s.subsystem(node)
	s.must(s.flow.Eventually(ctx, node+" has no controller of the volume", func(ctx context.Context) (string, error) {
		if _, err := s.guests[node].Output(ctx, "sh", "-ec", suite.Disconnect(nqn)); err != nil {
			return "", err
		}
		out, err := s.guests[node].Output(ctx, "sh", "-c", "cat /sys/class/nvme/*/subsysnqn 2>/dev/null || true")
		if err != nil || !strings.Contains(out, nqn) {
			return "", err
		}
		return "it has", nil
	}))
}

// states are those of a host's controllers of the volume.
func (s *stage) states(ctx context.Context, node string) ([]string, error) {
	const script = `for c in /sys/class/nvme/*; do [ "$(cat $c/subsysnqn 2>/dev/null)" = "$1" ] && cat $c/state 2>/dev/null; done; true`
	out, err := s.guests[node].Output(ctx, "sh", "-c", script, "sh", s.subsystem(node))
	return strings.Fields(out), err
}

// waitStates waits until a host has one controller of the volume for each of these
// states, and no other.
func (s *stage) waitStates(ctx context.Context, node string, want ...string) {
	s.t.Helper()
	s.must(s.flow.Eventually(ctx, fmt.Sprintf("controllers of %s are %q", node, want), func(ctx context.Context) (string, error) {
		got, err := s.states(ctx, node)
		if err != nil || slices.Equal(got, want) {
			return "", err
		}
		return fmt.Sprintf("they are %q", got), nil
	}))
}

// waitRefused waits until the target has refused a host that tries again and again
// by itself, which ends its controller, and sees the target refuse it once more:
// EIO is what the kernel answers for a host that is not on the list.
func (s *stage) waitRefused(ctx context.Context, node string) {
	s.t.Helper()
	if s.backend.Is(suite.SPDK) {
		s.endRetries(ctx, node)
	}
	s.waitStates(ctx, node)
	device, err := s.connect(ctx, node)
	var failure *guestexec.Error
	switch {
	case err == nil:
		s.t.Errorf("%s was detached, and connects to %s", node, device)
	case !errors.As(err, &failure) || !strings.Contains(failure.Output, syscall.EIO.Error()):
		s.t.Errorf("%s is not refused by the target: %v", node, err)
	}
}

// endRetries disconnects a host once it has been refused twice: SPDK's refusals do not forbid
// another try.
func (s *stage) endRetries(ctx context.Context, node string) {
	s.t.Helper()
	first := -1
	s.must(s.flow.Eventually(ctx, node+" is refused", func(ctx context.Context) (string, error) {
		states, err := s.states(ctx, node)
		if err != nil || len(states) == 0 {
			return "", err
		}
		log, err := s.guests[node].Output(ctx, "dmesg")
		refusals := len(regexp.MustCompile(`Connect (for subsystem|Invalid Data Parameter).*`+regexp.QuoteMeta(s.subsystem(node))).FindAllString(log, -1))
		if first < 0 {
			first = refusals
		}
		if refusals < first+2 || slices.Contains(states, "live") {
			return fmt.Sprintf("%d refusals, controllers %q", refusals-first, states), err
		}
		return "", err
	}))
	s.disconnect(ctx, node)
}

// cut drops all packets of the volume's transport between the storage node and a
// host, in both directions, and returns what undoes that.
func (s *stage) cut(node string) (heal func()) {
	s.t.Helper()
	target, err := layout.Find(storage)
	s.must(err)
	peer, err := layout.Find(node)
	s.must(err)
	port := strconv.Itoa(int(s.portal.Port))
	sent, answered := []string{"-p", "tcp", "--dport", port}, []string{"-p", "tcp", "--sport", port}
	if s.portal.Transport == v1alpha1.TransportRDMA {
		sent = []string{"-p", "udp", "--dport", layout.RoCEPort}
		answered = sent
	}
	atTarget := suite.Drop(s.t, s.guests[storage], append(sent, "-s", peer.Address())...)
	atHost := suite.Drop(s.t, s.guests[node], append(answered, "-s", target.Address())...)
	return func() { atTarget(); atHost() }
}
