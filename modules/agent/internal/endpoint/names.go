package endpoint

import (
	"context"
	"errors"
	"maps"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const (
	// refreshPeriod is how often the names are resolved again.
	refreshPeriod = 15 * time.Second
	// lookupTimeout bounds the resolution of all names.
	lookupTimeout = 5 * time.Second
)

// Resolver resolves names; net.Resolver implements it.
type Resolver interface {
	LookupNetIP(ctx context.Context, network, host string) ([]netip.Addr, error)
}

// answer is what a host stands for, or why that is not known.
type answer struct {
	addresses []netip.Addr
	err       error
}

// names keeps the last answer for each host of the spec, so that no export waits for a name server.
type names struct {
	resolver Resolver

	mu      sync.Mutex
	answers map[string]answer
}

// lookup returns the answers for these hosts, and forgets all others.
func (n *names) lookup(ctx context.Context, spec []v1alpha1.EndpointHost) map[string]answer {
	n.mu.Lock()
	defer n.mu.Unlock()
	answers := map[string]answer{}
	var unknown []string
	for _, h := range spec {
		if a, known := n.answers[h.Host]; known {
			answers[h.Host] = a
		} else {
			unknown = append(unknown, h.Host)
		}
	}
	// Others get the answers too, so the end of this caller must not spoil them.
	maps.Copy(answers, n.resolve(context.WithoutCancel(ctx), unknown))
	n.answers = answers
	return maps.Clone(answers)
}

// refresh resolves the known hosts again.
func (n *names) refresh(ctx context.Context) {
	n.mu.Lock()
	hosts := slices.Collect(maps.Keys(n.answers))
	n.mu.Unlock()
	answers := n.resolve(ctx, hosts)
	n.mu.Lock()
	defer n.mu.Unlock()
	maps.Copy(n.answers, answers)
}

// resolve asks for all hosts at once.
func (n *names) resolve(ctx context.Context, hosts []string) map[string]answer {
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	results := make([]answer, len(hosts))
	var group sync.WaitGroup
	for i, host := range hosts {
		group.Go(func() { results[i] = n.ask(ctx, host) })
	}
	group.Wait()
	answers := map[string]answer{}
	for i, host := range hosts {
		answers[host] = results[i]
	}
	return answers
}

func (n *names) ask(ctx context.Context, host string) (a answer) {
	if address, err := netip.ParseAddr(host); err == nil {
		return answer{addresses: []netip.Addr{address.Unmap()}}
	}
	found, err := n.resolver.LookupNetIP(ctx, "ip", host)
	for _, address := range found {
		a.addresses = append(a.addresses, address.Unmap())
	}
	slices.SortFunc(a.addresses, netip.Addr.Compare)
	// The text of the error has the port of each query, and would change the status with every attempt.
	if failure, ok := errors.AsType[*net.DNSError](err); ok && !failure.IsNotFound {
		a.err = errors.New("the name server does not answer, or reports a failure")
	} else if err != nil {
		a.err = err
	}
	return a
}

// Refresh resolves the names again, and calls Changed if that leads to other addresses.
func (s *Selector) Refresh(ctx context.Context) {
	s.names.refresh(ctx)
	s.Choose(ctx)
}

// Start implements manager.Runnable.
func (s *Selector) Start(ctx context.Context) error {
	wait.UntilWithContext(ctx, s.Refresh, refreshPeriod)
	return nil
}
