package spdk_test

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"path/filepath"

	"github.com/distort-io/distort/modules/nvmeof"
	"github.com/distort-io/distort/modules/nvmeof/nvmeoftest/spdkfake"
	"github.com/distort-io/distort/modules/nvmeof/spdk"
	"github.com/distort-io/distort/modules/nvmeof/spdk/rpc"
)

func Example() {
	// A fake stands in for an nvmf_tgt. The real one listens on /var/tmp/spdk.sock.
	dir, err := os.MkdirTemp("", "spdk")
	if err != nil {
		log.Fatal(err)
	}
	server, err := spdkfake.Start(filepath.Join(dir, "spdk.sock"))
	if err != nil {
		log.Fatal(err)
	}
	listener, err := nvmeof.ParseListener("tcp://127.0.0.1:4420")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)
	defer server.Close()

	client := rpc.New(server.Socket())
	defer client.Close()
	if err := client.Call(context.Background(), "bdev_malloc_create", json.RawMessage(`{"name":"Malloc0","num_blocks":2048,"block_size":4096}`), nil); err != nil {
		fmt.Println(err)
	}
	const nqn = "nqn.2026-02.com.example:disk1"
	id := nvmeof.DeriveUUID(nqn, "Malloc0")
	report, err := spdk.New(client).Ensure(context.Background(), nvmeof.Subsystem{
		NQN: nqn, Serial: nvmeof.DeriveSerial(nqn),
		Namespaces:   []nvmeof.Namespace{{NSID: 1, DevicePath: spdk.DevicePath("Malloc0"), UUID: id, NGUID: id.NGUID()}},
		AllowedHosts: []string{"nqn.2026-01.com.example:host1"},
		Listeners:    []nvmeof.Listener{listener},
	})
	fmt.Println("created:", report.Created, err)
	// Output: created: true <nil>
}
