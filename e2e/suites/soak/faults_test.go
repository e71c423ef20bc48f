package soak

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/controlplane"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

type soak struct {
	*world.World
	writers []*writer
	// live are those of the writers that share a raw volume with replicas.
	live []*writer
	// stores are the storage nodes, and replicas is how many of them each volume is on.
	stores              []string
	replicas            uint64
	podFailover, shared bool
	// podNodes are the nodes between which the pods move.
	podNodes [2]string
	// targets has a mutex for each guest, and for whatever else takes one fault at a time.
	targets   sync.Map
	snapshots atomic.Int64
	// disturbed is when an outage last began or ended.
	disturbed moment

	mu   sync.Mutex
	lost crashes
}

// crashes counts, for each node, the times that it has lost or regained its power. An odd number is a node that is off.
type crashes map[string]int

// since reports whether a node was off at any time from then on.
func (c crashes) since(then crashes, node string) bool {
	return c[node] != then[node] || c[node]%2 == 1
}

func (s *soak) crashes() crashes {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.lost)
}

func (s *soak) count(node string) {
	s.disturbed.set()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.lost == nil {
		s.lost = crashes{}
	}
	s.lost[node]++
}

func (s *soak) otherNode(node string) string {
	if node == s.podNodes[0] {
		return s.podNodes[1]
	}
	return s.podNodes[0]
}

// fault heals by itself.
type fault struct {
	name string
	run  func(context.Context) error
}

// draw takes all that is random about a fault from the seed.
func (s *soak) draw(random *rand.Rand) fault {
	consumer, w := s.podNodes[random.IntN(2)], s.writers[random.IntN(len(s.writers))]
	store := s.stores[0]
	if len(s.stores) > 1 {
		store = s.stores[random.IntN(len(s.stores))]
	}
	node := []string{store, consumer}[random.IntN(2)]
	long, short := between(random, 5*time.Second, 60*time.Second), between(random, 3*time.Second, 20*time.Second)
	on := func(target, name string, run func(context.Context) error) fault {
		return fault{name, func(ctx context.Context) error {
			lock, _ := s.targets.LoadOrStore(target, &sync.Mutex{})
			lock.(*sync.Mutex).Lock()
			defer lock.(*sync.Mutex).Unlock()
			if err := run(ctx); err != nil {
				return fmt.Errorf("%s: %w", name, err)
			}
			return nil
		}}
	}
	if len(s.stores) > int(s.replicas) && random.IntN(5) == 0 && w.backend.Block {
		return on(w.Claim, "migrate "+w.Claim, func(ctx context.Context) error { return s.migrate(ctx, w) })
	}
	if s.shared && random.IntN(6) == 0 {
		return on(w.Claim, "delete the server of "+w.Claim, func(ctx context.Context) error { return s.deleteServer(ctx, w) })
	}
	if len(s.live) > 0 && random.IntN(4) == 0 {
		claim := s.live[0].Claim
		return on(claim, "hand "+claim+" over", s.handOver)
	}
	switch kind := random.IntN(16); {
	case kind < 3:
		return on(consumer, fmt.Sprintf("cut %s off %s for %s", consumer, store, long), func(ctx context.Context) error {
			return s.cut(ctx, consumer, store, func() { wait(ctx, long) })
		})
	case kind < 5:
		return on(consumer, fmt.Sprintf("flap the link of %s to %s three times, for %s", consumer, store, short), func(ctx context.Context) (err error) {
			for range 3 {
				err = errors.Join(err, s.cut(ctx, consumer, store, func() { wait(ctx, short) }))
				wait(ctx, long/6)
			}
			return err
		})
	case kind < 7:
		if s.podFailover && node == consumer {
			short += long // the node returns before, during or after the failover of its pods
		}
		return on(node, fmt.Sprintf("cut the power of %s for %s", node, short), func(ctx context.Context) error { return s.cutPower(ctx, node, short) })
	case kind < 8:
		return on(consumer, "remove the controllers of "+consumer, func(ctx context.Context) error {
			return s.shell(ctx, consumer, "for c in /sys/class/nvme/*/delete_controller; do echo 1 >$c; done; true")
		})
	case kind < 10:
		return on(node, "kill our programs on "+node, func(ctx context.Context) error {
			return s.shell(ctx, node, "pkill -9 -x 'distort-(agent|csi)'; true")
		})
	case kind < 11:
		return on("api", fmt.Sprintf("stop the API server for %s", short), func(ctx context.Context) error {
			defer s.disturbed.set()
			return s.Lab.Pause(ctx, controlplane.APIServer, short)
		})
	case kind < 12 && !w.backend.Is(suite.Partition): // which has its neighbour in the way
		return on(w.Claim, "expand "+w.Claim, func(ctx context.Context) error {
			return s.GrowClaim(ctx, w.Claim, fmt.Sprintf("%dMi", w.sizeMiB.Add(8)))
		})
	case kind < 13 && w.backend.Snapshots:
		return on(w.Claim, "snapshot "+w.Claim, func(ctx context.Context) error {
			name := fmt.Sprint("snapshot-", s.snapshots.Add(1))
			if _, err := s.TakeSnapshot(ctx, name, "distort", w.Claim); err != nil {
				return err
			}
			return s.DeleteSnapshot(ctx, name)
		})
	case kind == 15 && len(s.stores) > 1:
		var all []fault
		for _, n := range s.Lab.Nodes() {
			all = append(all, on(n.Name, "cut the power of "+n.Name, func(ctx context.Context) error { return s.cutPower(ctx, n.Name, short) }))
		}
		return fault{fmt.Sprintf("cut the power of all nodes for %s", short), func(ctx context.Context) error {
			var cuts errgroup.Group
			for _, f := range all {
				cuts.Go(func() error { return f.run(ctx) })
			}
			return cuts.Wait()
		}}
	case kind == 13:
		// A pod can end during an outage only until it flushes, so two separate faults would rarely meet in time.
		return on(consumer, fmt.Sprintf("cut %s off %s for %s, and move the pod of %s at once", consumer, store, long, w.Claim), func(ctx context.Context) error {
			var moves errgroup.Group
			err := s.cut(ctx, consumer, store, func() {
				moves.Go(func() error { return w.order(ctx, move) })
				wait(ctx, long)
			})
			return errors.Join(err, moves.Wait())
		})
	}
	return on(w.Claim, "move the pod of "+w.Claim, func(ctx context.Context) error { return w.order(ctx, move) })
}

// migrate moves the oldest replica of a volume, and waits for that while other faults go on.
func (s *soak) migrate(ctx context.Context, w *writer) error {
	err := s.Eventually(ctx, "the migration of "+w.Claim+" is requested", func(ctx context.Context) (string, error) {
		m, args := &v1alpha1.VolumeMirror{}, []string{"migrate", w.Bound.Volume, "--apply", "--wait=false"}
		if s.Client().Get(ctx, client.ObjectKey{Name: w.Bound.Volume}, m) == nil && len(m.Status.Replicas) > 1 {
			args = append(args, "--from", m.Status.Replicas[0].Node)
		}
		var out strings.Builder
		if refusal := s.Lab.Plugin(ctx, &out, args...); refusal != nil {
			return fmt.Sprint(refusal, out.String()), nil // the API server may be stopped
		}
		return "", nil
	})
	if err == nil {
		_, err = s.WaitMirror(ctx, w.Bound.Volume, "has migrated", flow.Settled)
	}
	return err
}

// shell runs a script that begins or ends an outage.
func (s *soak) shell(ctx context.Context, node, script string) error {
	s.disturbed.set()
	guest, err := s.Lab.Guest(node)
	if err == nil {
		_, err = guest.Output(ctx, "sh", "-c", script)
	}
	return err
}

// cut drops the packets of a storage node on a consumer, since the storage node may be off meanwhile. Like
// suite.Drop it leaves alone what is sent: soft-RoCE takes a refused packet for an error of its own.
func (s *soak) cut(ctx context.Context, node, store string, meanwhile func()) error {
	storage, err := layout.FindIn(s.Lab.Nodes(), store)
	if err != nil {
		return err
	}
	rules := func(action string) string {
		return fmt.Sprintf("iptables -w %s INPUT -s %s -j DROP", action, storage.Address())
	}
	if err := s.shell(ctx, node, rules("-I")); err != nil {
		return err
	}
	meanwhile()
	return s.shell(context.WithoutCancel(ctx), node, rules("-D"))
}

func (s *soak) cutPower(ctx context.Context, node string, d time.Duration) error {
	s.count(node)
	defer s.count(node)
	if err := s.Lab.PowerOff(ctx, node); err != nil {
		return err
	}
	wait(ctx, d)
	return s.Boot(context.WithoutCancel(ctx), node)
}
