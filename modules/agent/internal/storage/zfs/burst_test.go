package zfs_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/uuid"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/distort-io/distort/modules/agent/internal/agenttest"
	"github.com/distort-io/distort/modules/agent/internal/host/command"
	"github.com/distort-io/distort/modules/agent/internal/storage/zfs"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// slowRunner lets each program take a second of the test's clock, and a listing of the whole pool an hour if stall is set.
type slowRunner struct {
	command.Runner
	stall atomic.Bool
}

func (s *slowRunner) Run(ctx context.Context, c command.Cmd) (command.Result, error) {
	if s.stall.Load() && slices.Contains(c.Args, "-r") {
		<-time.After(time.Hour)
	}
	<-time.After(time.Second)
	return s.Runner.Run(ctx, c)
}

// burst makes one call, and 30 more while that runs. It returns the errors of those by their numbers, from 1.
func burst(do func(zfs.Spec) error) map[int]error {
	errs := make([]error, 31)
	var all sync.WaitGroup
	for i := range errs {
		all.Go(func() {
			errs[i] = do(zfs.Spec{ID: fmt.Sprint("vol-b", i), UID: fmt.Sprint("uid-b", i), SizeBytes: 4 * mib})
		})
		synctest.Wait()
	}
	all.Wait()
	failed := maps.Collect(slices.All(errs))
	maps.DeleteFunc(failed, func(_ int, err error) bool { return err == nil })
	return failed
}

func errorOf[T any](_ T, err error) error { return err }

func TestABurstReadsAsOftenAsOneCall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, _, p := world(t)
		m, ctx := manager(t, h, &slowRunner{Runner: h.Runner()}), t.Context()
		spec := zfs.Spec{ID: "vol-1", UID: "uid-1", SizeBytes: 4 * mib}
		source, err := m.Create(ctx, p, spec)
		if err != nil {
			t.Fatal(err)
		}
		snapshot := func(s zfs.Spec) zfs.SnapshotSpec { return zfs.SnapshotSpec{ID: s.ID, UID: s.UID} }
		for _, c := range []struct {
			name  string
			reads int
			do    func(zfs.Spec) error
		}{
			{"list pools", 1, func(zfs.Spec) error { return errorOf(m.Pools(ctx)) }},
			{"check", 1, func(zfs.Spec) error { return m.Check(ctx, p) }},
			{"create", 3, func(s zfs.Spec) error { return errorOf(m.Create(ctx, p, s)) }},
			{"find", 1, func(s zfs.Spec) error { return errorOf(m.Find(ctx, p, s)) }},
			{"destroy", 4, func(s zfs.Spec) error { return m.Destroy(ctx, p, s, "") }},
			{"snapshot", 4, func(s zfs.Spec) error { return errorOf(m.Snapshot(ctx, p, spec, source.GUID, snapshot(s))) }},
			{"clone", 6, func(s zfs.Spec) error { return errorOf(m.Clone(ctx, p, snapshot(s), s)) }},
			{"destroy snapshots", 2, func(s zfs.Spec) error { return m.DestroySnapshot(ctx, p, snapshot(s)) }},
		} {
			before := len(h.Runner().Calls())
			failed := burst(c.do)
			reads := slices.DeleteFunc(h.Runner().Calls()[before:], func(c command.Cmd) bool { return c.Args[0] != "get" && c.Args[0] != "list" })
			if len(failed) > 0 || len(reads) != 2*c.reads {
				t.Errorf("%s: one call and a batch of 30 read %d times, want %d each; errors: %v", c.name, len(reads), c.reads, failed)
			}
		}
	})
}

func TestAFailureInABurstStaysWithItsVolume(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, _, p := world(t)
		m := manager(t, h, &slowRunner{Runner: h.Runner()})
		if _, err := m.Create(t.Context(), p, zfs.Spec{ID: "vol-b7", UID: "somebody else", SizeBytes: 4 * mib}); err != nil {
			t.Fatal(err)
		}
		if failed := burst(func(s zfs.Spec) error { return errorOf(m.Create(t.Context(), p, s)) }); len(failed) != 1 || !errors.Is(failed[7], zfs.ErrForeign) {
			t.Errorf("creations: %v", failed)
		}
		run(t, h, "snapshot", "tank/distort/block/vol-b2@kept")
		if failed := burst(func(s zfs.Spec) error { return m.Destroy(t.Context(), p, s, "") }); len(failed) != 1 || !errors.Is(failed[2], zfs.ErrDependants) {
			t.Errorf("deletions: %v", failed)
		}
		if left := h.Zvols(); len(left) != 2 {
			t.Errorf("left: %v, want the foreign zvol and the one with a snapshot", left)
		}
	})
}

func TestABurstPromisesNoMoreThanThePoolHas(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, _, p := world(t)
		m := manager(t, h, &slowRunner{Runner: h.Runner()})
		failed := burst(func(s zfs.Spec) error {
			s.SizeBytes, s.Thin = 200*mib, s.ID != "vol-b0" && s.ID != "vol-b1" && s.ID != "vol-b9"
			return errorOf(m.Create(t.Context(), p, s))
		})
		space, err := m.Space(t.Context(), p, 1)
		if err != nil || space.Overdrawn || space.FreeBytes > 210*mib || !errors.Is(failed[9], zfs.ErrNoSpace) {
			t.Errorf("%d refusals have left %+v, %v", len(failed), space, err)
		}
	})
}

func TestACreationDoesNotWaitForASample(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, _, p := world(t)
		runner := &slowRunner{Runner: h.Runner()}
		m := manager(t, h, runner)
		if _, err := m.Sample(t.Context(), p); err != nil {
			t.Fatal(err)
		}
		runner.stall.Store(true)
		var sampling sync.WaitGroup
		defer sampling.Wait()
		sampling.Go(func() { _, _ = m.Sample(t.Context(), p) })
		synctest.Wait()
		began := time.Now()
		if _, err := m.Create(t.Context(), p, spec); err != nil || time.Since(began) > time.Minute {
			t.Errorf("after %s: %v", time.Since(began), err)
		}
	})
}

// driverOf returns a function that creates a volume through a Driver.
func driverOf(t *testing.T, runner func(command.Runner) command.Runner) (create func(zfs.Spec) error) {
	node := agenttest.NewNode("storage-0", "S1", 1<<30)
	node.Pools.Import("tank", agenttest.PoolGUID, 1<<30)
	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	api := fake.NewClientBuilder().WithScheme(scheme).WithObjects(node.StorageNode()).Build()
	d := &zfs.Driver{Owner: zfs.Owner{Client: api, NodeName: "storage-0", ZFS: manager(t, node.Pools, runner(node.Pools.Runner()))}}
	return func(s zfs.Spec) error {
		v := node.Volume(s.ID, s.SizeBytes)
		v.UID = uuid.NewUUID()
		return errorOf(d.Create(t.Context(), v, nil))
	}
}

// beforeEach is a runner that calls a function before each program.
type beforeEach struct {
	command.Runner
	do func(command.Cmd)
}

func (b beforeEach) Run(ctx context.Context, c command.Cmd) (command.Result, error) {
	b.do(c)
	return b.Runner.Run(ctx, c)
}

func creationsTake(d time.Duration) func(command.Runner) command.Runner {
	return func(r command.Runner) command.Runner {
		return beforeEach{r, func(c command.Cmd) {
			if c.Args[0] == "create" {
				<-time.After(d)
			}
		}}
	}
}

func TestABurstGoesOnWhileThePoolDoes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		if failed := burst(driverOf(t, creationsTake(50*time.Second))); len(failed) > 0 {
			t.Errorf("%d creations failed, the last with %v", len(failed), failed[30])
		}
		<-time.After(time.Hour)
	})
}

func TestABurstEndsWhenThePoolHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		failed := burst(driverOf(t, creationsTake(time.Hour)))
		if took := time.Since(began); len(failed) != 31 || !errors.Is(failed[0], context.DeadlineExceeded) || took > 3*time.Minute {
			t.Errorf("%d creations failed after %s, the first with %v", len(failed), took, failed[0])
		}
		<-time.After(24 * time.Hour)
	})
}

// ZFS shows a new dataset before it has its properties.
func TestASampleReadsAgainWhenItMeetsAChange(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, m, p := world(t)
		if _, err := m.Create(t.Context(), p, spec); err != nil {
			t.Fatal(err)
		}
		next := zfs.Spec{ID: "vol-2", UID: "uid-2", SizeBytes: 4 * mib}
		m = manager(t, h, beforeEach{h.Runner(), func(c command.Cmd) {
			if c.Args[0] == "create" {
				run(t, h, "create", "-V", "4M", next.On(p))
				<-time.After(time.Second)
				run(t, h, "destroy", next.On(p))
			}
		}})
		created := make(chan error)
		go func() { created <- errorOf(m.Create(t.Context(), p, next)) }()
		synctest.Wait()
		s, err := m.Sample(t.Context(), p)
		if err = errors.Join(err, <-created); err != nil || len(s.Volumes) != 2 || len(s.Others) > 0 {
			t.Errorf("the sample is %+v, %v", s, err)
		}
	})
}

func TestASnapshotIsSearchedForOnlyWhenItHasMoved(t *testing.T) {
	h, m, p := world(t)
	ctx, snapshot, clone := t.Context(), zfs.SnapshotSpec{ID: "snap-1", UID: "uid-s"}, zfs.Spec{ID: "vol-2", UID: "uid-2", SizeBytes: spec.SizeBytes}
	searches := func() int {
		return len(slices.DeleteFunc(h.Runner().Calls(), func(c command.Cmd) bool {
			return !slices.Contains(c.Args, "-r") || !slices.Contains(c.Args, "snapshot")
		}))
	}
	source, err := m.Create(ctx, p, spec)
	err = errors.Join(err, errorOf(m.Snapshot(ctx, p, spec, source.GUID, snapshot)), errorOf(m.Clone(ctx, p, snapshot, clone)), m.DestroySnapshot(ctx, p, snapshot))
	if err != nil || searches() != 1 {
		t.Fatalf("a clone took %d searches of the pool, %v", searches(), err)
	}
	run(t, h, "promote", clone.On(p))
	run(t, h, "snapshot", spec.On(p)+"@snap-1") // a foreign snapshot, in the old place
	if got, err := m.FindSnapshot(ctx, p, snapshot); err != nil || got.Name != clone.On(p)+"@snap-1" || searches() != 2 {
		t.Errorf("after a promotion and %d searches it is %+v, %v", searches(), got, err)
	}
}
