package realspdk

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"github.com/distort-io/distort/modules/nvmeof/spdk/rpc"
)

// AIO makes a bdev of this size in bytes over a file in dir, until the end of the
// test.
func AIO(t *testing.T, client *rpc.Client, dir, name string, bytes int64) {
	t.Helper()
	file := filepath.Join(dir, name+".img")
	f, err := os.Create(file)
	if err == nil {
		err = f.Truncate(bytes)
	}
	if err != nil {
		t.Fatal(err)
	}
	f.Close()
	t.Cleanup(func() { os.Remove(file) })
	register(t, client, "bdev_aio_create", "bdev_aio_delete", name, map[string]any{"name": name, "filename": file, "block_size": 4096})
}

// Malloc makes a bdev of 16 MiB in memory, until the end of the test.
func Malloc(t *testing.T, client *rpc.Client, name string) {
	t.Helper()
	register(t, client, "bdev_malloc_create", "bdev_malloc_delete", name, map[string]any{"name": name, "num_blocks": 4096, "block_size": 4096})
}

func register(t *testing.T, client *rpc.Client, create, remove, name string, params map[string]any) {
	t.Helper()
	if err := client.Call(t.Context(), create, params, nil); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := client.Call(context.Background(), remove, map[string]any{"name": name}, nil); err != nil {
			t.Errorf("clean up: %v", err)
		}
	})
}
