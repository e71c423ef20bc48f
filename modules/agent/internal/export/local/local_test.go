package local_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/distort-io/distort/modules/agent/internal/export/local"
	"github.com/distort-io/distort/modules/agent/internal/export/local/localtest"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/api/identity"
)

const (
	volume = "6f1c2a34-0000-4000-8000-000000000001"
	name   = inventory.LocalPrefix + volume
	size   = 4 << 20
)

var first, second = identity.AttachmentHostNQN("node", "1"), identity.AttachmentHostNQN("node", "2")

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// user has a local device open.
type user interface {
	Send(data string) error
	Flush() error
	Close() error
}

// machine is the fake or the running kernel, with two block devices.
type machine struct {
	t             *testing.T
	mapper        local.Mapper
	scratch       local.Scratch
	device, other string
	open          func() user
	double        func(device string)
}

func (m machine) devices() *local.Devices { return local.New(m.mapper, m.scratch, false) }

// offer does what an export does, and opens the device.
func (m machine) offer(g local.Grant) user {
	m.t.Helper()
	must(m.t, m.devices().Restrict(m.t.Context(), volume, g))
	must(m.t, m.devices().Offer(m.t.Context(), volume, g))
	return m.open()
}

func (m machine) mustWork(u user) {
	m.t.Helper()
	must(m.t, errors.Join(u.Send("data"), u.Flush()))
}

func (m machine) mustFail(u user) {
	m.t.Helper()
	if write, flush := u.Send("data"), u.Flush(); write == nil || flush == nil {
		m.t.Errorf("a write has ended with %v, and a flush with %v", write, flush)
	}
}

// closeAndAwaitRemoval waits because the kernel removes a mapping in the background.
func (m machine) closeAndAwaitRemoval(u user) {
	m.t.Helper()
	must(m.t, u.Close())
	for deadline := time.Now().Add(time.Minute); ; <-time.After(10 * time.Millisecond) {
		localDevices, err := m.mapper.Names(name)
		must(m.t, err)
		deadEnds, err := m.mapper.Names("distort_dead_end:")
		must(m.t, err)
		if len(localDevices)+len(deadEnds) == 0 {
			return
		}
		if time.Now().After(deadline) {
			m.t.Fatalf("left are %v and %v", localDevices, deadEnds)
		}
	}
}

func (m machine) mustDiffer(hostNQN string, want int) {
	m.t.Helper()
	o, err := m.devices().Observe()
	must(m.t, err)
	if got := o.Differences(volume, hostNQN, m.device); len(got) != want {
		m.t.Errorf("the differences for host %q are %q, want %d", hostNQN, got, want)
	}
}

var suite = map[string]func(*testing.T, machine){
	"a revoked host can neither write nor flush": func(t *testing.T, m machine) {
		u := m.offer(local.Grant{HostNQN: first, Device: m.device})
		m.mustWork(u)
		must(t, m.devices().Revoke(t.Context(), volume, first))
		must(t, m.devices().Revoke(t.Context(), volume, first))
		m.mustFail(u)
		m.closeAndAwaitRemoval(u)
	},
	"the revocation of an earlier attachment changes nothing": func(t *testing.T, m machine) {
		u := m.offer(local.Grant{HostNQN: second, Device: m.device})
		must(t, m.devices().Revoke(t.Context(), volume, first))
		m.mustWork(u)
		must(t, m.devices().Revoke(t.Context(), volume, second))
		m.closeAndAwaitRemoval(u)
	},
	"the next attachment does not revive the device of the last one": func(t *testing.T, m machine) {
		next := local.Grant{HostNQN: second, Device: m.device}
		old := m.offer(local.Grant{HostNQN: first, Device: m.device})
		m.mustDiffer(first, 0)
		m.mustDiffer(second, 1)
		must(t, errors.Join(m.devices().Restrict(t.Context(), volume, next), m.devices().Offer(t.Context(), volume, next)))
		m.mustFail(old)
		m.mustDiffer(second, 0)
		m.closeAndAwaitRemoval(old)

		m.mustDiffer(second, 1)
		u := m.offer(next)
		m.mustWork(u)
		must(t, m.devices().Restrict(t.Context(), volume, local.Grant{}))
		m.closeAndAwaitRemoval(u)
		m.mustDiffer("", 0)
	},
	"it is withdrawn when the target exports another device": func(t *testing.T, m machine) {
		u := m.offer(local.Grant{HostNQN: first, Device: m.device})
		must(t, m.devices().Restrict(t.Context(), volume, local.Grant{HostNQN: first, Device: m.other}))
		m.mustFail(u)
		m.closeAndAwaitRemoval(u)
	},
	"it expands with its volume": func(t *testing.T, m machine) {
		u := m.offer(local.Grant{HostNQN: first, Device: m.device})
		m.double(m.device)
		must(t, m.devices().Expand(t.Context(), volume))
		if d, _, err := m.mapper.Find(name); err != nil || d.SizeBytes != 2*size {
			t.Errorf("it has %d bytes: %v", d.SizeBytes, err)
		}
		m.mustWork(u)
		must(t, m.devices().Revoke(t.Context(), volume, first))
		m.closeAndAwaitRemoval(u)
	},
	"a device that a killed agent has left without a table is replaced": func(t *testing.T, m machine) {
		must(t, m.mapper.Create(name, identity.LocalDeviceUUID(first)))
		u := m.offer(local.Grant{HostNQN: second, Device: m.device})
		m.mustWork(u)
		must(t, m.devices().Revoke(t.Context(), volume, second))
		m.closeAndAwaitRemoval(u)
	},
	"the fence holds without a dead end": func(t *testing.T, m machine) {
		m.scratch = noScratch{}
		u := m.offer(local.Grant{HostNQN: first, Device: m.device})
		must(t, m.devices().Revoke(t.Context(), volume, first))
		if u.Send("data") == nil {
			t.Error("a write has succeeded")
		}
		m.closeAndAwaitRemoval(u)
	},
}

type noScratch struct{ local.Scratch }

func (noScratch) Ensure(string, int64, int64) (string, error) {
	return "", errors.New("no module loop")
}

func fakeMachine(t *testing.T) machine {
	const device, other = "/dev/nvme0n1p1", "/dev/nvme0n1p2"
	host := localtest.New(map[string]int64{device: size, other: size})
	return machine{
		t: t, mapper: host, scratch: localtest.Scratch{}, device: device, other: other,
		double: func(device string) { host.Resize(device, 2*size) },
		open: func() user {
			d, _, err := host.Find(name)
			must(t, err)
			u, err := host.Open(d.UUID)
			must(t, err)
			return u
		},
	}
}

func TestOnTheFake(t *testing.T) {
	for name, test := range suite {
		t.Run(name, func(t *testing.T) { test(t, fakeMachine(t)) })
	}
}

func TestWhoGetsNoLocalDevice(t *testing.T) {
	m := fakeMachine(t)
	for name, g := range map[string]local.Grant{
		"no host":                      m.devices().Grant("", m.device),
		"a device without a timeout":   m.devices().Grant(first, "/dev/zd0"),
		"the local path is turned off": local.New(m.mapper, m.scratch, true).Grant(first, m.device),
	} {
		if g != (local.Grant{}) {
			t.Errorf("%s: %+v", name, g)
		}
	}
}

// hanging lets no table be replaced until the drive answers.
type hanging struct {
	local.Mapper
	answers chan struct{}
}

func (h hanging) Forward(name, device string, size int64) error {
	<-h.answers
	return h.Mapper.Forward(name, device, size)
}

func TestAHostIsNotRevokedWhileItsDriveHoldsRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := fakeMachine(t)
		u := m.offer(local.Grant{HostNQN: first, Device: m.device})
		drive := hanging{m.mapper, make(chan struct{})}
		devices := local.New(drive, m.scratch, false)
		for range 2 {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			if err := devices.Revoke(ctx, volume, first); !errors.Is(err, context.DeadlineExceeded) {
				t.Errorf("the revocation has ended with %v", err)
			}
			cancel()
		}
		close(drive.answers)
		must(t, devices.Revoke(t.Context(), volume, first))
		m.mustFail(u)
	})
}
