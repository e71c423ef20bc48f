package lvol_test

import (
	"path/filepath"
	"testing"

	"github.com/distort-io/distort/modules/nvmeof/nvmeoftest/spdkfake"
	"github.com/distort-io/distort/modules/nvmeof/spdk"
	"github.com/distort-io/distort/modules/nvmeof/spdk/lvol"
	"github.com/distort-io/distort/modules/nvmeof/spdk/rpc"
)

func TestCallsOfAVolumeAreCounted(t *testing.T) {
	m := start(t)
	store, target := m.store(), spdk.New(m.client)
	m.export(m.volume("first", 4*mib)).Disconnect() // makes the transport
	if _, err := target.Remove(t.Context(), nqn); err != nil {
		t.Fatal(err)
	}

	before := m.fake.Calls()
	took := func(what string, want int, err error) {
		t.Helper()
		if got := m.fake.Calls() - before; err != nil || got != want {
			t.Errorf("%s took %d calls, want %d: %v", what, got, want, err)
		}
		before = m.fake.Calls()
	}
	v, err := m.volumes().Ensure(t.Context(), lvol.Spec{StoreUUID: store.UUID, Name: "second", SizeBytes: 4 * mib})
	took("making a volume", 4, err)
	m.export(v)
	took("exporting it to a host", 10, nil)
	_, err = target.List(t.Context())
	took("looking at the exports", 2, err)
}

// BenchmarkCall is the time of client, socket and fake for one call.
func BenchmarkCall(b *testing.B) {
	fake, err := spdkfake.Start(filepath.Join(b.TempDir(), "spdk.sock"))
	if err != nil {
		b.Fatal(err)
	}
	defer fake.Close()
	client := rpc.New(fake.Socket())
	defer client.Close()
	for b.Loop() {
		if err := client.Call(b.Context(), "spdk_get_version", nil, nil); err != nil {
			b.Fatal(err)
		}
	}
}
