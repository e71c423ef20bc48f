package initiator_test

import (
	"archive/tar"
	"compress/gzip"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
)

// unpack writes a recorded tree below a temporary directory. The trees were
// recorded from Linux 6.12; testdata/README.md says what each holds.
func unpack(t *testing.T, name string) string {
	t.Helper()
	file, err := os.Open(filepath.Join("testdata", name+".tar.gz"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	plain, err := gzip.NewReader(file)
	if err != nil {
		t.Fatal(err)
	}
	root := t.TempDir()
	for archive := tar.NewReader(plain); ; {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return root
		}
		if err != nil {
			t.Fatal(err)
		}
		// What the initiator reads is among the nvme objects; the rest of a tree
		// (queue limits, sensors) only costs time.
		if !strings.Contains(header.Name, "sys/") || !strings.Contains(header.Name, "nvme") ||
			strings.Contains(header.Name, "/queue/") || strings.Contains(header.Name, "/integrity/") || strings.Contains(header.Name, "/hwmon") {
			continue
		}
		path := filepath.Join(root, header.Name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		switch header.Typeflag {
		case tar.TypeDir:
			err = os.MkdirAll(path, 0o755)
		case tar.TypeSymlink:
			err = os.Symlink(header.Linkname, path)
		case tar.TypeReg:
			var text []byte
			if text, err = io.ReadAll(archive); err == nil {
				err = os.WriteFile(path, text, 0o644)
			}
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

const (
	nqn1  = "nqn.2026-02.io.distort:volume-t1"
	nqn2  = "nqn.2026-02.io.distort:volume-t2"
	nqn3  = "nqn.2026-02.io.distort:volume-t3"
	uuid1 = "11111111-0000-4000-8000-000000000001"
	uuid2 = "22222222-0000-4000-8000-000000000002"
)

var (
	volume1 = initiator.Identity{NQN: nqn1, NSID: 1, UUID: uuid1}
	volume2 = initiator.Identity{NQN: nqn2, NSID: 1, UUID: uuid2}
	volume3 = initiator.Identity{NQN: nqn3, NSID: 1, UUID: uuid2}
	local   = initiator.Identity{NQN: "nqn.2019-08.org.qemu:LOCAL0001", NSID: 1, UUID: uuid1}
)

// noKernel refuses every write: fixtures are dead trees.
type noKernel struct{}

func (noKernel) Connect(string) (int, error)         { return 0, errors.New("no kernel") }
func (noKernel) WriteAttribute(string, string) error { return errors.New("no kernel") }
func (noKernel) HideAttribute(string) error          { return errors.New("no kernel") }
func (noKernel) Interrupt(string) error              { return errors.ErrUnsupported }
func (noKernel) ReadDevice(string, int64) error      { return errors.ErrUnsupported }

func (noKernel) OpenDevice(string) (io.Closer, initiator.Number, error) {
	return nil, initiator.Number{}, errors.New("no kernel")
}

func onFixture(t *testing.T, name string) *initiator.Initiator {
	t.Helper()
	return initiator.New(initiator.Options{
		Kernel: noKernel{}, Sysfs: filepath.Join(unpack(t, name), "sys"), NamespaceTimeout: 20 * time.Millisecond,
	})
}

// TestFindInRecordedTrees finds devices by their identity in what the
// kernel really shows. The size tells one generation of volume-t2 from another.
func TestFindInRecordedTrees(t *testing.T) {
	const (
		small = 256 << 20
		large = 512 << 20
	)
	found := func(id initiator.Identity, name string, minor uint32, size int64, alternates ...initiator.Number) initiator.Device {
		return initiator.Device{
			Identity: id, Name: name, Path: "/dev/" + name, Number: initiator.Number{Major: 259, Minor: minor},
			Size: size, Alternates: alternates,
		}
	}
	type want struct {
		device initiator.Device // when err is nil
		err    error
		says   string
	}
	gone := want{err: initiator.ErrNotFound, says: "no controller is connected"}
	noHead := want{err: initiator.ErrNotFound, says: "the live controllers have no usable namespace"}
	for name, wants := range map[string]map[initiator.Identity]want{
		"ini-all-paths-down":    {volume1: gone, volume2: {err: initiator.ErrNotFound, says: "no controller is live"}},
		"ini-ctrl-lost-mounted": {volume1: gone, volume2: gone},
		"ini-ctrl-lost-mounted-reconnected": {
			volume1: gone, volume2: {device: found(volume2, "nvme1n2", 3, large)},
		},
		"ini-deleting":       {volume1: gone, volume2: {err: initiator.ErrNotFound, says: "deleting (no IO)"}},
		"ini-discovery-ctrl": {volume1: {device: found(volume1, "nvme3n1", 3, small)}, volume2: gone},
		"ini-duplicate-uuid": {
			volume1: gone, volume2: {device: found(volume2, "nvme1n2", 3, large)},
			volume3: {err: initiator.ErrAmbiguous, says: "the UUID is in use by nvme1n2 of subsystem " + nqn2},
		},
		"ini-head-held-disconnected": {volume1: gone, volume2: gone},
		"ini-head-held-other-volume": {volume1: gone, volume2: {device: found(volume2, "nvme2n1", 3, small)}},
		"ini-head-held-reconnected": {
			volume1: {device: found(volume1, "nvme1n2", 5, small)}, volume2: {device: found(volume2, "nvme2n1", 3, small)},
		},
		"ini-multipath-N": {
			volume1: {device: found(volume1, "nvme3n1", 3, small)},
			volume2: {device: found(volume2, "nvme1n1", 1, large, initiator.Number{Major: 259, Minor: 2})},
		},
		"ini-ns-disabled":         {volume1: gone, volume2: noHead},
		"ini-ns-disabled-held":    {volume1: gone, volume2: noHead},
		"ini-ns-reenabled-held":   {volume1: gone, volume2: {device: found(volume2, "nvme1n2", 3, large)}},
		"ini-one-path-down":       {volume1: gone, volume2: {device: found(volume2, "nvme1n1", 2, small)}},
		"ini-one-rdma":            {volume1: {device: found(volume1, "nvme1n1", 2, small)}, volume2: gone},
		"ini-one-tcp":             {volume1: {device: found(volume1, "nvme1n1", 2, small)}, volume2: gone},
		"ini-only-local-pcie":     {volume1: gone, volume2: gone, local: gone},
		"ini-resized":             {volume1: gone, volume2: {device: found(volume2, "nvme1n1", 2, large)}},
		"ini-resized-by-identify": {volume1: gone, volume2: {device: found(volume2, "nvme1n1", 2, large)}},
		"ini-two-paths":           {volume1: gone, volume2: {device: found(volume2, "nvme1n1", 2, small)}},
		"ini-two-volumes": {
			volume1: {device: found(volume1, "nvme3n1", 5, small)}, volume2: {device: found(volume2, "nvme1n1", 2, small)},
		},
		"ini-wrong-uuid-rebuilt":      {volume1: gone, volume2: noHead},
		"ini-wrong-uuid-rebuilt-held": {volume1: gone, volume2: noHead},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			i := onFixture(t, name)
			for id, want := range wants {
				got, err := i.Find(t.Context(), id)
				if !errors.Is(err, want.err) || (err != nil && !strings.Contains(err.Error(), want.says)) {
					t.Errorf("Find(%s): error %v, want %v saying %q", id, err, want.err, want.says)
				}
				if diff := cmp.Diff(want.device, got); diff != "" {
					t.Errorf("Find(%s) (-want +got):\n%s", id, diff)
				}
			}
		})
	}
}

func TestEveryRecordedInitiatorTreeIsTested(t *testing.T) {
	trees, err := filepath.Glob("testdata/ini-*.tar.gz")
	if err != nil {
		t.Fatal(err)
	}
	source, err := os.ReadFile("fixtures_test.go")
	if err != nil {
		t.Fatal(err)
	}
	if len(trees) != 23 {
		t.Errorf("%d trees in testdata, want 23", len(trees))
	}
	for _, tree := range trees {
		name := strings.TrimSuffix(filepath.Base(tree), ".tar.gz")
		if !strings.Contains(string(source), `"`+name+`":`) {
			t.Errorf("%s has no row", name)
		}
	}
}

// One part of the identity that differs is enough to refuse the device.
func TestFindRefusesEveryMismatch(t *testing.T) {
	i := onFixture(t, "ini-one-tcp")
	for name, change := range map[string]func(*initiator.Identity){
		"nsid":          func(id *initiator.Identity) { id.NSID = 2 },
		"uuid":          func(id *initiator.Identity) { id.UUID = uuid2 },
		"nguid missing": func(id *initiator.Identity) { id.NGUID = "33333333-0000-4000-8000-000000000003" },
	} {
		t.Run(name, func(t *testing.T) {
			id := volume1
			change(&id)
			_, err := i.Find(t.Context(), id)
			if !errors.Is(err, initiator.ErrNotFound) {
				t.Fatalf("err = %v, want ErrNotFound", err)
			}
			// The message lists the identity that is there.
			for _, part := range []string{"no namespace has this identity", "nvme1n1 nsid 1 uuid " + uuid1, "nvme1 tcp://10.77.0.10:4420 live"} {
				if !strings.Contains(err.Error(), part) {
					t.Errorf("message %q does not say %q", err, part)
				}
			}
		})
	}
}

func TestOwnerAndBlocksInRecordedTrees(t *testing.T) {
	i := onFixture(t, "ini-two-volumes")
	for number, want := range map[initiator.Number]string{
		{Major: 259, Minor: 2}: nqn2, {Major: 259, Minor: 5}: nqn1,
		{Major: 259, Minor: 0}: "", // the local drive is nobody's subsystem
		{Major: 8, Minor: 0}:   "",
	} {
		got, found, err := i.Owner(number)
		if err != nil || got != want || found != (want != "") {
			t.Errorf("Owner(%s) = %q, %t, %v, want %q", number, got, found, err, want)
		}
	}
	blocks, err := onFixture(t, "ini-multipath-N").Blocks(nqn2)
	want := []initiator.Block{{"nvme1n1", initiator.Number{Major: 259, Minor: 1}}, {"nvme2n1", initiator.Number{Major: 259, Minor: 2}}}
	if diff := cmp.Diff(want, blocks); err != nil || diff != "" {
		t.Errorf("Blocks: %v\n%s", err, diff)
	}
}

func TestDisconnectOfWhatIsNotConnected(t *testing.T) {
	// An old head is still held open; there is no controller.
	for _, tree := range []string{"ini-head-held-disconnected", "ini-only-local-pcie"} {
		if err := onFixture(t, tree).Disconnect(t.Context(), nqn1); err != nil {
			t.Errorf("%s: %v", tree, err)
		}
	}
}
