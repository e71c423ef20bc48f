package nvmet_test

import (
	"errors"
	"io/fs"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/nodekey"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/host/nvmet"
	"github.com/distort-io/distort/modules/csi/internal/node/host/nvmet/nvmettest"
)

// prefix begins the NQNs of all subsystems and hosts of these tests.
const prefix = "nqn.2026-02.io.distort:nvmet-test-"

var portal = initiator.Portal{Transport: initiator.TCP, Address: netip.MustParseAddr("127.0.0.1"), Port: 14430}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func exportOf(name, device string) nvmet.Export {
	return nvmet.Export{
		Namespace: initiator.Identity{NQN: prefix + name, NSID: identity.NSID, UUID: identity.NamespaceUUID(name)},
		Device:    device, HostNQN: prefix + "host-" + name, Portal: portal,
	}
}

func newSecrets(t *testing.T) nodekey.Secrets {
	t.Helper()
	own, err := nodekey.Generate()
	must(t, err)
	host, err := nodekey.Generate()
	must(t, err)
	secrets, err := own.AsTarget(host.Public(), "1")
	must(t, err)
	return secrets
}

// life is what the fake and the kernel have in common. wantListener is told whether the portal must be open now.
func life(t *testing.T, target nvmet.Target, device string, wantListener func(bool)) {
	want := func(e nvmet.Export) {
		t.Helper()
		if got, exists, err := target.Lookup(e.Namespace.NQN); got != e || !exists || err != nil {
			t.Fatalf("found %+v, %t, %v; want %+v", got, exists, err, e)
		}
	}
	remove := func(e nvmet.Export) {
		t.Helper()
		must(t, target.Remove(e.Namespace.NQN))
		if got, exists, err := target.Lookup(e.Namespace.NQN); exists || err != nil {
			t.Fatalf("found %+v, %t, %v after its removal", got, exists, err)
		}
	}
	plain, secured, broken := exportOf("plain", device), exportOf("secured", device), exportOf("broken", "/dev/distort-missing")
	remove(plain) // there is none
	must(t, target.Resize(plain.Namespace.NQN))
	defer func() {
		remove(plain)
		remove(secured)
		remove(broken)
	}()

	authenticates, err := target.Prepare(t.Context())
	must(t, err)
	if own, err := target.AddressTowards(portal.Address); own != portal.Address || err != nil {
		t.Errorf("the address towards %s is %s, %v", portal.Address, own, err)
	}
	var security nvmet.Security
	if authenticates {
		security.Secrets = newSecrets(t)
	}
	must(t, target.Create(plain, nvmet.Security{}))
	must(t, target.Create(secured, security))
	if err := target.Create(plain, nvmet.Security{}); !errors.Is(err, fs.ErrExist) {
		t.Errorf("created twice: %v", err)
	}
	must(t, target.Resize(plain.Namespace.NQN))
	want(plain)
	want(secured)
	wantListener(true)

	if err := target.Create(broken, security); err == nil {
		t.Error("a device that does not exist was exported")
	}
	broken.Portal = initiator.Portal{}
	want(broken)
	remove(broken)

	remove(plain)
	want(secured)
	wantListener(true)
	remove(secured)
	wantListener(false)

	must(t, target.Create(plain, nvmet.Security{}))
	want(plain)
	wantListener(true)
}

func TestInMemory(t *testing.T) {
	const device = "/dev/loop0"
	target := &nvmettest.Target{Address: portal.Address, HasDevice: func(path string) bool { return path == device }}
	life(t, target, device, func(bool) {})
}

func TestOnTheRunningHost(t *testing.T) {
	if os.Getenv("DISTORT_TEST_NVMET") == "" {
		t.Skip("needs root, nvmet-tcp, configfs and DISTORT_TEST_NVMET=1; the lab's suite conformance runs this test")
	}
	life(t, &nvmet.Linux{Sys: "/sys", Scratch: "/sys/kernel/config"}, loopDevice(t), func(want bool) {
		t.Helper()
		// A bind shows whether the kernel listens, and sends it nothing.
		listener, err := net.Listen("tcp", netip.AddrPortFrom(portal.Address, portal.Port).String())
		if err == nil {
			must(t, listener.Close())
		}
		if listens := err != nil; listens != want {
			t.Errorf("the kernel listens: %t (%v), want %t", listens, err, want)
		}
	})
	for _, pattern := range []string{"hosts/" + prefix + "*", "hosts/*:probe", "subsystems/" + prefix + "*", "ports/650??"} {
		if left, err := filepath.Glob("/sys/kernel/config/nvmet/" + pattern); len(left) > 0 || err != nil {
			t.Errorf("left in configfs: %v, %v", left, err)
		}
	}
}

func loopDevice(t *testing.T) string {
	image := filepath.Join(t.TempDir(), "image")
	must(t, os.WriteFile(image, make([]byte, 1<<20), 0o600))
	out, err := exec.Command("losetup", "-f", "--show", "--", image).Output()
	must(t, err)
	path := strings.TrimSpace(string(out))
	t.Cleanup(func() { must(t, exec.Command("losetup", "-d", path).Run()) })
	return path
}

// Each unstage of a raw replicated volume asks for its export, also on a node that has never relayed one.
func TestAKernelWithoutTheModuleHasNoExports(t *testing.T) {
	target := &nvmet.Linux{Sys: t.TempDir(), Scratch: t.TempDir()}
	if _, exists, err := target.Lookup(prefix + "plain"); exists || err != nil {
		t.Errorf("found: %t, %v", exists, err)
	}
	must(t, target.Remove(prefix+"plain"))
	if _, err := target.Prepare(t.Context()); err == nil || !strings.Contains(err.Error(), nvmet.Module) {
		t.Errorf("Prepare does not name the module: %v", err)
	}
}
