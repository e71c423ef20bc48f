package spdkdrive_test

import (
	"context"
	"sync/atomic"
	"testing"

	"github.com/distort-io/distort/modules/agent/internal/agenttest"
	"github.com/distort-io/distort/modules/agent/internal/host/pci"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
	"github.com/distort-io/distort/modules/agent/internal/storage/lvol/spdkdrive"
	"github.com/distort-io/distort/modules/nvmeof/spdk/rpc"
)

const serial = "MOVES"

// slowKernel shows no drive for a moment, as Linux does while it lets one go and while it takes one.
type slowKernel struct {
	*agenttest.Node
	// during happens in the middle of the next scan, which then finds nothing.
	during atomic.Pointer[func()]
	// probing is the number of scans that miss the drive once it is the kernel's.
	probing atomic.Int32
}

func (k *slowKernel) Scan(ctx context.Context) inventory.Scan {
	if during := k.during.Swap(nil); during != nil {
		(*during)()
		return inventory.Scan{Complete: true}
	}
	scan := k.Node.Scan(ctx)
	if len(scan.Drives) > 0 && k.probing.Add(-1) >= 0 {
		return inventory.Scan{Complete: true}
	}
	return scan
}

func TestADriveThatMovesIsNeverMissing(t *testing.T) {
	node, ctx := agenttest.NewSPDKNode(t, "storage-0", serial, 1<<30), t.Context()
	defer node.Close()
	kernel, client := &slowKernel{Node: node}, rpc.New(node.SPDK.Socket())
	defer client.Close()
	host, err := spdkdrive.New(spdkdrive.Config{
		Kernel: kernel, Bus: pci.New(node.Sysfs), Prober: media.NewProber(node.Drive.Runner(), node.Drive, node.Drive), Client: client,
		Known: func(context.Context) (map[string]string, error) { return nil, nil },
	})
	if err != nil {
		t.Fatal(err)
	}
	prepare := func() {
		if _, err := host.Prepare(ctx, serial); err != nil {
			t.Fatal(err)
		}
	}
	kernel.during.Store(&prepare)
	if d, err := host.Scan(ctx).Find(serial); err != nil || d.Bdev == "" {
		t.Errorf("on its way to SPDK: %+v, %v", d, err)
	}

	kernel.probing.Store(3)
	if released, err := host.Release(ctx, serial); !released || err != nil {
		t.Fatalf("released %t, %v", released, err)
	}
	if d, err := host.Scan(ctx).Find(serial); err != nil || d.Bdev != "" {
		t.Errorf("on its way back: %+v, %v", d, err)
	}
}
