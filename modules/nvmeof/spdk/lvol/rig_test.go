package lvol_test

import (
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/distort-io/distort/modules/nvmeof"
	"github.com/distort-io/distort/modules/nvmeof/internal/realspdk"
	"github.com/distort-io/distort/modules/nvmeof/nvmeoftest/spdkfake"
	"github.com/distort-io/distort/modules/nvmeof/spdk"
	"github.com/distort-io/distort/modules/nvmeof/spdk/lvol"
	"github.com/distort-io/distort/modules/nvmeof/spdk/rpc"
)

// A rig's store has small clusters, so that an extent page ends after 8 MiB and not after 2 GiB.
const (
	rigBytes     = 256 * mib
	clusterBytes = 16 << 10
	blockBytes   = 4096
)

const manualExamine = `{"subsystems": [{"subsystem": "bdev", "config": [{"method": "bdev_set_options", "params": {"bdev_auto_examine": false}}]}]}`

// consumer is a host of the fake or of a real target.
type consumer interface {
	Size(nsid uint32) (int64, error)
	WriteAt(nsid uint32, offset uint64, text string) error
	Discard(nsid uint32, offset, length uint64) error
	Contents(nsid uint32) (map[uint64]string, error)
	Disconnect()
}

// rig is a store on a file, in the fake or in a real target, for tests of what volumes hold.
type rig struct {
	*testing.T
	fake *spdkfake.Server
	real *realspdk.Target

	file        string
	unmapZeroes bool
	listener    nvmeof.Listener
	client      *rpc.Client
	// v is isolated, and plain is not.
	v, plain *lvol.Volumes
	store    string
}

// onBoth runs a test on the fake and on a real target.
func onBoth(t *testing.T, unmapZeroes bool, test func(*rig)) {
	t.Run("fake", func(t *testing.T) {
		fake, err := spdkfake.Start(filepath.Join(t.TempDir(), "s"), spdkfake.WithManualExamine())
		r := &rig{T: t, fake: fake, file: "/disk", unmapZeroes: unmapZeroes}
		r.must(err)
		t.Cleanup(fake.Close)
		fake.AddFile(r.file, rigBytes)
		r.begin(fake.Socket())
		test(r)
	})
	t.Run("real", func(t *testing.T) {
		r, config := &rig{T: t, file: filepath.Join(t.TempDir(), "disk"), unmapZeroes: unmapZeroes}, filepath.Join(t.TempDir(), "config")
		r.must(errors.Join(os.WriteFile(config, []byte(manualExamine), 0o600), os.WriteFile(r.file, nil, 0o600), os.Truncate(r.file, rigBytes)))
		r.real = realspdk.Start(t, "-c", config)
		r.begin(r.real.Socket())
		test(r)
	})
}

func (r *rig) must(err error) {
	r.Helper()
	if err != nil {
		r.Fatal(err)
	}
}

func (r *rig) got(v lvol.Volume, err error) lvol.Volume {
	r.Helper()
	r.must(err)
	return v
}

func (r *rig) begin(socket string) {
	free, err := net.Listen("tcp", "127.0.0.1:0")
	r.must(err)
	r.listener, err = nvmeof.ParseListener("tcp://" + free.Addr().String())
	r.must(errors.Join(err, free.Close()))
	r.client = rpc.New(socket)
	r.Cleanup(func() { r.client.Close() })
	r.v, r.plain = lvol.NewIsolated(r.client), lvol.New(r.client)
	r.attach()
	params := fmt.Sprintf(`{"bdev_name":"disk","lvs_name":"rig","cluster_sz":%d,"num_md_pages_per_cluster_ratio":2}`, clusterBytes)
	r.must(r.client.Call(r.Context(), "bdev_lvol_create_lvstore", raw(params), &r.store))
}

func (r *rig) attach() {
	r.Helper()
	// The first call may still meet the connection to the killed target.
	if _, err := r.v.Stores(r.Context()); err != nil {
		r.Logf("the old connection has ended: %v", err)
	}
	r.must(r.client.Call(r.Context(), "bdev_examine", raw(`{"name":"disk"}`), nil))
	params := fmt.Sprintf(`{"name":"disk","filename":%q,"block_size":%d,"fallocate":%t}`, r.file, blockBytes, r.unmapZeroes)
	r.must(r.client.Call(r.Context(), "bdev_aio_create", raw(params), nil))
	r.must(r.client.Call(r.Context(), "bdev_wait_for_examine", nil, nil))
}

// restart kills the target, and loads the store again.
func (r *rig) restart() {
	r.Helper()
	if r.fake != nil {
		r.fake.Restart()
	} else {
		r.real.Restart()
	}
	r.attach()
}

// restartDuring kills the target while do runs: the fake at do's n-th change, a real one after 2^n
// milliseconds. It may be too late for do, whose error is then returned.
func (r *rig) restartDuring(n int, do func() error) error {
	r.Helper()
	if r.fake != nil {
		r.fake.AtChange(n, spdkfake.RestartAfter)
		err := do()
		r.fake.Clear()
		r.restart()
		return err
	}
	ended := make(chan error, 1)
	go func() { ended <- do() }()
	select {
	case <-time.After(time.Millisecond << n):
	case err := <-ended:
		ended <- err
	}
	r.real.Restart()
	err := <-ended
	r.attach()
	return err
}

func (r *rig) create(name string, bytes uint64, thin bool) lvol.Volume {
	r.Helper()
	return r.got(r.v.Ensure(r.Context(), lvol.Spec{StoreUUID: r.store, Name: name, SizeBytes: bytes, Thin: thin, Zero: true}))
}

// use exports the volume or snapshot to a host while do runs.
func (r *rig) use(v lvol.Volume, do func(consumer)) {
	r.Helper()
	r.must(r.v.Recover(r.Context(), r.store))
	target, id := spdk.New(r.client), nvmeof.DeriveUUID(v.UUID)
	_, err := target.Ensure(r.Context(), nvmeof.Subsystem{
		NQN: nqn, Serial: "S", AllowedHosts: []string{host}, Listeners: []nvmeof.Listener{r.listener},
		Namespaces: []nvmeof.Namespace{{NSID: 1, DevicePath: v.DevicePath(), UUID: id, NGUID: id.NGUID()}},
	})
	r.must(err)
	var c consumer
	if r.fake != nil {
		c, err = r.fake.Connect(host, nqn, r.listener)
	} else {
		c, err = realspdk.Connect(host, nqn, r.listener, 1)
	}
	r.must(err)
	do(c)
	c.Disconnect()
	_, err = target.Ensure(r.Context(), nvmeof.Subsystem{NQN: nqn, Serial: "S", AllowedHosts: []string{host}, Listeners: []nvmeof.Listener{r.listener}})
	r.must(err)
}

// data are the blocks of a volume that are not zero, by their offsets.
type data = map[uint64]string

func (r *rig) write(v lvol.Volume, blocks data) {
	r.Helper()
	r.use(v, func(c consumer) {
		for offset, text := range blocks {
			r.must(c.WriteAt(1, offset, text))
		}
	})
}

func (r *rig) read(v lvol.Volume) (size uint64, blocks data) {
	r.Helper()
	r.use(v, func(c consumer) {
		bytes, err := c.Size(1)
		r.must(err)
		size = uint64(bytes)
		blocks, err = c.Contents(1)
		r.must(err)
	})
	return size, blocks
}

func (r *rig) holds(v lvol.Volume, size uint64, want data) {
	r.Helper()
	if bytes, got := r.read(v); bytes != size || !cmp.Equal(want, got) {
		r.Fatalf("%s has %d bytes, want %d; its blocks (-want +got):\n%s", v.Name, bytes, size, cmp.Diff(want, got))
	}
}

// residue is what a new volume over all free space reads. It leaves that volume in the store.
func (r *rig) residue(v *lvol.Volumes) data {
	r.Helper()
	stores, err := v.Stores(r.Context())
	r.must(err)
	_, blocks := r.read(r.got(v.Ensure(r.Context(), lvol.Spec{StoreUUID: r.store, Name: "rest", SizeBytes: stores[0].FreeBytes() / mib * mib})))
	return blocks
}
