package spdk_test

import (
	"encoding/binary"
	"fmt"
	"testing"

	"github.com/distort-io/distort/modules/nvmeof"
	"github.com/distort-io/distort/modules/nvmeof/internal/realspdk"
	"github.com/distort-io/distort/modules/nvmeof/spdk"
	"github.com/distort-io/distort/modules/nvmeof/spdk/drives"
	"github.com/distort-io/distort/modules/nvmeof/spdk/internal/wire"
	"github.com/distort-io/distort/modules/nvmeof/spdk/rpc"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// serve exports a bdev of a target of the test's own.
func serve(t *testing.T, args ...string) (*rpc.Client, nvmeof.Listener) {
	t.Helper()
	client, l, id := rpc.New(realspdk.Start(t, args...).Socket()), freeListeners(t)[0], nvmeof.DeriveUUID(volume)
	t.Cleanup(func() { client.Close() })
	realspdk.Malloc(t, client, "disk")
	_, err := spdk.New(client).Ensure(t.Context(), nvmeof.Subsystem{
		NQN: volume, Serial: "S", AllowedHosts: []string{hostOld}, Listeners: []nvmeof.Listener{l},
		Namespaces: []nvmeof.Namespace{{NSID: 1, DevicePath: spdk.DevicePath("disk"), UUID: id, NGUID: id.NGUID()}},
	})
	must(t, err)
	return client, l
}

// Hosts connect with nine queues each until the target's memory is used up. The agent admits the least counts.
func TestRealTargetHoldsQueuesByItsMemory(t *testing.T) {
	for mib, least := range map[int]int{512: 124, 1024: 764} {
		t.Run(fmt.Sprint(mib, " MiB"), func(t *testing.T) {
			_, l := serve(t, "-s", fmt.Sprint(mib))
			queues := 0
			for ; ; queues += 9 {
				h, err := realspdk.Connect(hostOld, volume, l, 8)
				if err != nil {
					t.Logf("%d queues, then: %v", queues, err)
					break
				}
				defer h.Disconnect()
			}
			if queues < least {
				t.Errorf("want at least %d", least)
			}
		})
	}
}

func TestRealTransportLeavesBuffersForAnother(t *testing.T) {
	client, _ := serve(t)
	var got []struct {
		Small int `json:"iobuf_small_cache_size"`
		Large int `json:"iobuf_large_cache_size"`
	}
	must(t, client.Call(t.Context(), "nvmf_get_transports", nil, &got))
	if len(got) != 1 || got[0].Small != 8192/4 || got[0].Large != 1024/4 {
		t.Errorf("%+v", got)
	}
}

// The target attaches its own export, which makes that an NVMe bdev.
func TestRealDriveIsIdentified(t *testing.T) {
	client, l := serve(t)
	must(t, client.Call(t.Context(), "bdev_nvme_attach_controller", map[string]string{
		"name": "drive", "trtype": "TCP", "adrfam": "IPv4", "traddr": l.Address.String(), "trsvcid": fmt.Sprint(l.Port), "subnqn": volume, "hostnqn": hostOld,
	}, nil))
	defer func() {
		must(t, client.Call(t.Context(), "bdev_nvme_detach_controller", map[string]string{"name": "drive"}, nil))
	}()
	b, err := wire.FindBdev(t.Context(), client, "driven1")
	must(t, err)
	namespace, err := wire.IdentifyNamespace(t.Context(), client, *b)
	must(t, err)
	if len(namespace) != 4096 || binary.LittleEndian.Uint64(namespace) != b.NumBlocks {
		t.Fatalf("want NSZE %d at the start of %x", b.NumBlocks, namespace)
	}
	cacheOn := func() bool {
		answer, err := wire.Send(t.Context(), client, "drive", wire.Command{Opcode: 0x0a, CDW10: 0x06})
		if must(t, err); answer.Status != 0 {
			t.Fatalf("Get Features: status %#x", answer.Status)
		}
		return answer.Result&1 != 0
	}
	before := cacheOn()
	if must(t, drives.New(client).DisableWriteCache(t.Context(), "drive")); !before || cacheOn() {
		t.Errorf("the write cache was on: %t, and is on: %t", before, cacheOn())
	}
	_, err = drives.New(client).HealthLog(t.Context(), "drive")
	must(t, err)
	// SPDK's own namespaces promise nothing.
	if zeroes, err := wire.UnmapZeroes(t.Context(), client, b.Name); zeroes || err != nil {
		t.Errorf("%t, %v with DLFEAT %#x", zeroes, err, namespace[33])
	}
}
