package initiator_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator/initiatortest"
)

func TestAConnectionCostsTheSameBeside500(t *testing.T) {
	k, i := onKernel(t)
	opens := initiator.CountOpens(k.Sysfs())
	var before, after unix.Rusage
	must(t, unix.Getrusage(unix.RUSAGE_CHILDREN, &before))
	connect := func(n int) int64 {
		_, err := i.Find(t.Context(), connectNumber(t, k, i, n))
		must(t, err)
		return opens.Swap(0)
	}
	first := connect(0)
	const others = 500
	for n := range others {
		dir := filepath.Join(k.Sysfs(), "class", "nvme-subsystem", fmt.Sprint("other", n)) // a name that the model leaves alone
		must(t, os.MkdirAll(dir, 0o755))
		must(t, os.WriteFile(filepath.Join(dir, "subsysnqn"), fmt.Append(nil, "nqn.2026-01.org.example:", n), 0o644))
	}
	// The name of each is read once in the life of the driver.
	if once, then := connect(1), connect(2); once != first+others || then != first {
		t.Errorf("%d and then %d opens beside %d connections, %d beside none", once, then, others, first)
	}
	t.Logf("%d opens in sysfs to connect and find the device", first)
	if first == 0 || first > 40 {
		t.Errorf("%d opens, want 1 to 40", first)
	}
	must(t, unix.Getrusage(unix.RUSAGE_CHILDREN, &after))
	if after != before {
		t.Error("a program was run")
	}
}

func TestSubsystemsAreListedOnlyAfterTheKernelHasAddedOne(t *testing.T) {
	k, other := onKernel(t)
	var added atomic.Bool
	i := initiator.New(initiator.Options{Kernel: k, Sysfs: k.Sysfs(), Dev: k.Dev(), Added: func() bool { return added.Swap(false) }})
	var ids []initiator.Identity
	for n := range 10 {
		ids = append(ids, connectNumber(t, k, i, n))
	}
	paths := func() int {
		all, err := i.Paths(func(string) bool { return true })
		must(t, err)
		return len(all)
	}
	paths()
	opens, listings := initiator.CountOpens(k.Sysfs()), initiator.CountReads(k.Sysfs(), "nvme-subsystem")
	if n := paths(); n != 10 || opens.Load() != 10 {
		t.Errorf("a round takes %d reads for %d connections", opens.Load(), n)
	}
	for _, id := range ids {
		_, _, err := i.Observe(id)
		must(t, errors.Join(err, i.Disconnect(t.Context(), id.NQN)))
	}
	if n := paths(); n != 0 || listings.Load() != 0 {
		t.Errorf("%d connections are left, after %d listings", n, listings.Load())
	}
	id := connectNumber(t, k, other, 0)
	added.Store(true)
	if _, _, err := i.Observe(id); err != nil || paths() != 1 {
		t.Errorf("the connection of another process is missing: %v", err)
	}
}

func TestAnObservationReadsOnlyWhatCanChange(t *testing.T) {
	k, other := onKernel(t)
	var added atomic.Bool
	i := initiator.New(initiator.Options{Kernel: k, Sysfs: k.Sysfs(), Dev: k.Dev(), Added: func() bool { return added.Swap(false) }})
	id := connectNumber(t, k, i, 0)
	opens := initiator.CountOpens(k.Sysfs())
	// observe compares with an initiator that remembers nothing.
	observe := func(after string) (reads int64) {
		t.Helper()
		want := fmt.Sprint(other.Observe(id))
		opens.Store(0)
		if got := fmt.Sprint(i.Observe(id)); got != want {
			t.Errorf("after %s: observed %s, want %s", after, got, want)
		}
		return opens.Load()
	}
	observe("the connect")
	for _, state := range []string{"live", "connecting", "live"} {
		must(t, k.SetState(id.NQN, state))
		if reads := observe("the state " + state); reads != 2 {
			t.Errorf("%d reads in the state %s, want those of state and size", reads, state)
		}
	}
	device, _, err := i.Observe(id)
	must(t, err)
	sizes, err := filepath.Glob(filepath.Join(k.Sysfs(), "class", "nvme-subsystem", "*", device.Name, "size"))
	must(t, err)
	must(t, os.WriteFile(sizes[0], []byte("8\n"), 0o644))
	observe("a new size")
	must(t, other.Disconnect(t.Context(), id.NQN))
	observe("a disconnect")
	connectNumber(t, k, other, 0)
	added.Store(true)
	observe("a new connect")
}

func connectNumber(t *testing.T, k *initiatortest.Kernel, i *initiator.Initiator, n int) initiator.Identity {
	v, to := exported(), target(portalA)
	v.NQN, v.UUID = fmt.Sprintf("%s%04x", nqn1[:len(nqn1)-4], n), fmt.Sprintf("%08x%s", n, uuid1[8:])
	to.NQN = v.NQN
	must(t, k.Export(v))
	must(t, i.Connect(t.Context(), to))
	return initiator.Identity{NQN: v.NQN, NSID: v.NSID, UUID: v.UUID}
}
