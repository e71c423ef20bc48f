package initiator_test

import (
	"errors"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
)

// Reading a controller's address while its connection is torn down can panic the kernel, so
// these tests count the reads.

// use does what the driver does to a staged volume, and returns the portals of its paths.
func use(t *testing.T, i *initiator.Initiator, to initiator.Target) map[initiator.Portal]bool {
	t.Helper()
	must(t, i.Connect(t.Context(), to))
	must(t, i.Maintain(t.Context(), to))
	_, err := i.Find(t.Context(), volume1)
	must(t, err)
	_, _, err = i.Observe(volume1)
	must(t, err)
	paths, err := i.Paths(isOurs)
	must(t, err)
	portals := map[initiator.Portal]bool{}
	for _, p := range paths {
		portals[p.Portal] = true
	}
	return portals
}

func TestTheAddressOfAControllerThatWasConnectedHereIsNeverRead(t *testing.T) {
	k, i := onKernel(t, exported())
	reads := initiator.CountReads(k.Sysfs(), "address")
	for _, p := range []initiator.Portal{portalA, portalB, portalA} {
		if got := use(t, i, target(p)); len(got) != 1 || !got[p] {
			t.Errorf("paths are at %v, want %s", got, p)
		}
		must(t, i.Disconnect(t.Context(), nqn1))
	}
	if n := reads.Load(); n != 0 {
		t.Errorf("%d reads of an address, want none", n)
	}
}

func TestAfterARestartEachAddressIsReadOnce(t *testing.T) {
	k, before := onKernel(t, exported())
	to := target(portalA, portalB)
	must(t, before.Connect(t.Context(), to))
	reads, i := initiator.CountReads(k.Sysfs(), "address"), withGrace(k, time.Minute)
	for range 3 {
		if got := use(t, i, to); !got[portalA] || !got[portalB] {
			t.Errorf("paths are at %v, want both portals", got)
		}
		must(t, k.SetPath(nqn1, portalB, "connecting"))
		must(t, k.SetPath(nqn1, portalB, "live"))
	}
	must(t, i.Disconnect(t.Context(), nqn1))
	if n := reads.Load(); n != 2 {
		t.Errorf("%d reads of an address, want one for each of two controllers", n)
	}
}

func TestNoAddressIsReadOfAControllerThatIsTornDown(t *testing.T) {
	for _, state := range []string{"resetting", "deleting", "deleting (no IO)", "dead"} {
		k, before := onKernel(t, exported())
		must(t, before.Connect(t.Context(), target(portalA)))
		must(t, k.SetState(nqn1, state))
		reads := initiator.CountReads(k.Sysfs(), "address")
		_, err := withGrace(k, time.Minute).Paths(isOurs)
		must(t, err)
		if n := reads.Load(); n != 0 {
			t.Errorf("%s: %d reads of its address, want none", state, n)
		}
	}
}

// A controller is still live for a moment after the write that deletes it has begun.
func TestNoAddressIsReadOnceItsDeletionHasBegun(t *testing.T) {
	k, before := onKernel(t, exported())
	must(t, before.Connect(t.Context(), target(portalA)))
	reads := initiator.CountReads(k.Sysfs(), "address")
	var i *initiator.Initiator
	i = initiator.New(initiator.Options{Sysfs: k.Sysfs(), Dev: k.Dev(), Kernel: insteadOfWrites{k, func() error {
		_, err := i.Paths(isOurs)
		return errors.Join(err, unix.EPERM)
	}}})
	if err := i.Disconnect(t.Context(), nqn1); !errors.Is(err, unix.EPERM) {
		t.Fatalf("got %v, want the refusal that follows the health check", err)
	}
	if n := reads.Load(); n != 0 {
		t.Errorf("%d reads of its address, want none", n)
	}
	// The kernel has refused, so the controller stays, and is a path as before.
	if paths, err := i.Paths(isOurs); err != nil || len(paths) != 1 || paths[0].Portal != portalA {
		t.Errorf("paths are %v, %v; want one at %s", paths, err, portalA)
	}
}

// insteadOfWrites is a kernel that runs a function in place of each write of an attribute.
type insteadOfWrites struct {
	initiator.Kernel
	run func() error
}

func (b insteadOfWrites) WriteAttribute(string, string) error { return b.run() }

func isOurs(nqn string) bool { return nqn == hostNQN }
