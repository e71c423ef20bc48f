// Package soak keeps the workload on a filesystem and on a raw volume of each backend, while a seeded
// schedule of overlapping faults runs.
package soak

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

const (
	envSeed, envFaults = "DISTORT_SOAK_SEED", "DISTORT_SOAK_FAULTS"
	// envPodFailover set to 1 lets the manager move and restart the pods.
	envPodFailover = "DISTORT_SOAK_POD_FAILOVER"
	// envLocal set to 1 runs the pods on the first two storage nodes.
	envLocal = "DISTORT_SOAK_LOCAL"
	// envShared set to 1 gives each block backend one shared volume with two writers, in the place of its two volumes.
	envShared = "DISTORT_SOAK_SHARED"
	// envLive set to 1 adds a raw volume with replicas that two nodes hand to each other, as in a live migration.
	envLive = "DISTORT_SOAK_LIVE"
	// overlap is how many faults last at the same time.
	overlap = 3
)

func number(t *testing.T, name, fallback string) uint64 {
	text := cmp.Or(os.Getenv(name), fallback)
	n, err := strconv.ParseUint(text, 10, 63)
	if err != nil {
		t.Fatalf("%s=%q: must be a whole number from 0", name, text)
	}
	return n
}

func TestSoak(t *testing.T) {
	seed, count := number(t, envSeed, "1"), number(t, envFaults, "8")
	s := &soak{World: world.Open(t, "e2e-soak"), replicas: number(t, suite.EnvSoakReplicas, "1")}
	s.stores = s.UseAllStorageNodes()
	s.podNodes = layout.Consumers()
	if number(t, envLocal, "0") > 0 {
		copy(s.podNodes[:], s.stores)
	}
	s.podFailover = number(t, envPodFailover, "0") > 0
	if s.podFailover {
		s.Configure("podFailover.enabled=true")
	}
	s.shared = number(t, envShared, "0") > 0
	if s.shared {
		s.Configure(world.SharedVolumes)
	}
	live := number(t, envLive, "0") > 0
	if live && s.replicas < 2 {
		t.Fatalf("%s=1 needs %s=2 or 3", envLive, suite.EnvSoakReplicas)
	}
	var volumes, filesystems []*world.Volume
	for i, b := range s.Backends(func(b suite.Backend) bool { return b.Block || s.replicas == 1 && !s.shared }) {
		s.Provide(b)
		transports := []string{"tcp", "rdma", "tcp"}[i%2:]
		filesystem, mib := "ext4", int64(32)
		if b.Is(suite.Thin) {
			// A rebuild of this smallest xfs copies only its data. Over soft-RoCE, mkfs would miss the I/O timeout.
			filesystem, mib, transports = "xfs", 304, []string{"tcp", "rdma"}
		}
		if s.shared {
			mib += 32
		}
		files := s.add(b, b.Name+"-files", transports[0], filesystem, mib)
		volumes = append(volumes, files.Volume)
		if b.Block {
			filesystems = append(filesystems, files.Volume)
		}
		if b.Block && !s.shared {
			volumes = append(volumes, s.Bound(s.add(b, b.Name+"-raw", transports[1], "", 16).Volume))
		}
		s.Bound(files.Volume)
		if s.shared {
			s.addPartner(files)
		}
		if live && i == 0 {
			volumes = append(volumes, s.addLive(b))
		}
		if b.Snapshots {
			s.EnableSnapshots()
		}
	}
	supervisors, ctx := errgroup.WithContext(t.Context())
	for i, w := range s.writers {
		w.orders = make(chan order)
		switch {
		case w.pinned:
		case s.shared:
			w.Node = s.podNodes[i%2]
		default:
			w.Node = s.podNodes[i/2%2]
		}
		w.began.Store(&crashes{})
		w.progressed.set()
		supervisors.Go(func() error { return w.supervise(ctx) })
	}
	watching, stop := context.WithCancel(ctx)
	supervisors.Go(func() error { return s.watch(watching) })
	supervisors.Go(func() error {
		defer stop()
		return s.run(ctx, seed, count)
	})
	if err := supervisors.Wait(); err != nil {
		t.Fatalf("with SEED=%d FAULTS=%d: %v", seed, count, err)
	}
	s.Must(s.checkTurns())
	t.Log("the pods have ended; checking replicas and filesystems")
	if s.replicas > 1 {
		s.MustHeal(volumes...)
	}
	s.MustBeClean(filesystems...)
	if s.Must(s.checkKernels()); t.Failed() {
		return
	}
	for _, w := range s.writers {
		t.Logf("%s: %d pods, %d writes checked, %d transactions, %d pods with a permitted error, %d failed over", w.Claim, w.pod.Load(), w.checked, w.committed, w.failures, w.failovers)
	}
	t.Logf("seed %d: %d faults without a violation", seed, count)
	s.Finish(volumes...)
}

// add requests the volume of a new writer. Its keep-alive is three times the kernel's. That is also the time that the target allows
// for each step of an authentication, which an emulated guest with several connects at once exceeds.
func (s *soak) add(b suite.Backend, name, transport, filesystem string, mib int64) *writer {
	class := b.Class(transport, filesystem)
	if b.Block {
		class["keep-alive-tmo"], class["replicas"] = "15", strconv.FormatUint(s.replicas, 10)
	}
	if b.Is(suite.Partition) && filesystem != "" {
		class = s.Encrypted(class)
	}
	claim := flow.Claim{Name: name, Size: fmt.Sprint(mib, "Mi"), Block: filesystem == ""}
	if s.shared {
		claim.AccessMode = corev1.ReadWriteMany
	}
	w := &writer{soak: s, backend: b, Volume: s.Request(claim, class), role: "a", sizeMiB: &atomic.Int64{}}
	w.sizeMiB.Store(mib)
	s.writers = append(s.writers, w)
	return w
}

// run lets the faults happen, and then has one more pod read each volume.
func (s *soak) run(ctx context.Context, seed, count uint64) error {
	if err := s.orderAll(ctx, write); err != nil {
		return err
	}
	random, began := rand.New(rand.NewPCG(seed, 0)), time.Now()
	faults, during := errgroup.WithContext(ctx)
	faults.SetLimit(overlap)
	for i := range count {
		f := s.draw(random)
		s.awaitOverdue(during)
		faults.Go(func() error {
			if during.Err() != nil {
				return nil //nolint:nilerr // the fault that has failed says why
			}
			s.T.Logf("%4.0fs fault %d: %s", time.Since(began).Seconds(), i+1, f.name)
			return f.run(during)
		})
		wait(during, between(random, 2*time.Second, 20*time.Second))
	}
	if err := faults.Wait(); err != nil {
		return err
	}
	for _, o := range []order{write, move, write, end} {
		if err := s.orderAll(ctx, o); err != nil {
			return err
		}
	}
	return nil
}

func (s *soak) orderAll(ctx context.Context, o order) error {
	all, ctx := errgroup.WithContext(ctx)
	for _, w := range s.writers {
		all.Go(func() error { return w.order(ctx, o) })
	}
	return all.Wait()
}

func between(random *rand.Rand, least, most time.Duration) time.Duration {
	return (least + time.Duration(random.Int64N(int64(most-least)))).Round(time.Second)
}

func wait(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}
