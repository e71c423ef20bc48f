package fencing

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab"
	"github.com/distort-io/distort/e2e/internal/lab/guest/guestexec"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/repo"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const (
	storage = world.Storage
	program = "/run/lab/fenceio"

	// ownLimit ends a writer that nobody stops.
	ownLimit = 15 * time.Minute
)

// Scenarios are the cases, for each backend with block volumes.
var Scenarios = []world.Scenario{
	scenario("the old host never writes after the new", rig.oldHostNeverWritesAfterTheNew),
	scenario("the other host of a shared volume notices nothing", rig.theOtherHostOfASharedVolumeNoticesNothing),
	scenario("the pod of a dead node starts elsewhere with its data", rig.podOfADeadNodeStartsElsewhereWithItsData),
	scenario("a dead node is taken over by force", rig.forcedTakeoverOfADeadNode),
	scenario("a storage node without power releases nothing", rig.storageNodeWithoutPowerReleasesNothing),
}

// rig is the lab as a case uses it.
type rig struct {
	backend suite.Backend
	world   *world.World
	lab     *lab.Lab
	flow    *flow.Flow
	guests  map[string]*guestexec.Client
}

// scenario runs a case with fenceio in all guests.
func scenario(name string, run func(rig, *testing.T)) world.Scenario {
	return world.Scenario{Name: name, Fits: world.Block, Run: func(w *world.World, b suite.Backend) {
		guests := map[string]*guestexec.Client{}
		for _, node := range layout.Nodes() {
			guests[node.Name] = suite.Guest(w.T, w.Lab, node.Name)
		}
		install(w.T, guests)
		run(rig{backend: b, world: w, lab: w.Lab, flow: w.Flow, guests: guests}, w.T)
	}}
}

// stage is one volume and those who write to it.
type stage struct {
	rig
	t      *testing.T
	name   string // of the claim
	bound  flow.Bound
	nqn    string
	portal v1alpha1.Portal
	// device is the volume on the storage node. One of SPDK has none: it begins at offset in the drive's file.
	device string
	offset int64
	// last is each node's latest attachment, which has the names that it connects by.
	last map[string]*v1alpha1.NVMeVolumeAttachment
}

func (s *stage) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// install builds the program and copies it into the guests, which lose it with
// their power.
func install(t *testing.T, guests map[string]*guestexec.Client) {
	t.Helper()
	root, err := repo.Root()
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "fenceio")
	cmd := exec.CommandContext(t.Context(), "go", "build", "-trimpath", "-o", path, "./cmd/fenceio")
	cmd.Dir = filepath.Join(root, "e2e")
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("build fenceio: %v\n%s", err, out)
	}
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for name, guest := range guests {
		code, err := guest.Run(t.Context(), guestexec.Request{Args: []string{"tee", program}}, guestexec.Streams{In: bytes.NewReader(content)})
		if err != nil || code != 0 {
			t.Fatalf("copy fenceio into guest %s: exit code %d, %v", name, code, err)
		}
		if _, err := guest.Output(t.Context(), "chmod", "755", program); err != nil {
			t.Fatal(err)
		}
	}
}

// run runs fenceio in a guest. It has what CPU the others leave: a writer without
// pause would starve the pods of an emulated node, the driver's among them.
func (s *stage) run(ctx context.Context, guest string, args ...string) (string, error) {
	out, err := s.guests[guest].Output(ctx, append([]string{"nice", "-n", "19", program}, args...)...)
	return strings.TrimSpace(out), err
}

// background runs fenceio in a guest until stop is called.
func (s *stage) background(ctx context.Context, guest string, args ...string) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	done := make(chan struct{})
	go func() {
		defer close(done)
		// It ends by being killed.
		_, _ = s.run(ctx, guest, args...)
	}()
	return func() { cancel(); <-done }
}

// volume describes what setUp provisions.
type volume struct {
	name, transport string
	// filesystem makes a volume to mount; others are raw.
	filesystem bool
	// shared raw volumes have several writers.
	shared bool
}

// setUp provisions a volume over a transport.
func (r rig) setUp(t *testing.T, v volume) *stage {
	t.Helper()
	ctx, f := t.Context(), r.flow
	s := &stage{last: map[string]*v1alpha1.NVMeVolumeAttachment{}, t: t, rig: r, name: v.name}
	parameters := r.backend.Class(v.transport, "")
	claim := flow.Claim{Name: v.name, Class: className(v.name), Size: "64Mi", Block: !v.filesystem}
	if v.shared {
		parameters["allow-multi-writer"] = "true"
		claim.AccessMode = corev1.ReadWriteMany
	}
	s.must(f.CreateClass(ctx, flow.Class{Name: claim.Class, Parameters: parameters}))
	since := time.Now()
	s.must(f.CreateClaim(ctx, claim))
	bound, err := f.WaitBound(ctx, v.name, since)
	s.must(err)
	s.bound = bound
	var portals []v1alpha1.Portal
	s.nqn, portals = bound.Export()
	for _, p := range portals {
		if string(p.Transport) == v.transport {
			s.portal = p
		}
	}
	if s.portal.Port == 0 {
		t.Fatalf("no portal for %s among %v", v.transport, portals)
	}
	s.findDevice(ctx)
	return s
}

func className(volume string) string { return "e2e-" + volume }

// tearDown removes the volume.
func (s *stage) tearDown(ctx context.Context) {
	s.t.Helper()
	s.must(s.flow.DeleteClaim(ctx, s.name))
	s.must(s.flow.DeleteClass(ctx, className(s.name)))
}
