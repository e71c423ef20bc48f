package raw_test

import (
	"context"
	"testing"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/loop/looptest"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer/layertest"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/raw"
)

var must, volume = layertest.Must, layertest.Volume

// targets has the device that each path shows.
type targets struct {
	raw.Devices
	shown map[string]string
}

func (targets) MakeFile(string) error { return nil }

func (t targets) BindDevice(_ context.Context, device string, _ func(blockdev.Number) bool, target string) error {
	t.shown[target] = device
	return nil
}

func TestReadersShareALoopDeviceThatFollowsTheSize(t *testing.T) {
	shown, loops, st := map[string]string{}, &looptest.Host{}, layertest.Over(1, 1<<20)
	l := raw.Layer{Node: &raw.Node{Devices: targets{shown: shown}, Loops: loops}, Volume: volume, Link: layertest.Link{}}
	for path, readOnly := range map[string]bool{"writer": false, "first": true, "second": true} {
		must(t, l.Publish(t.Context(), st, layer.Target{Path: path, ReadOnly: readOnly}))
	}
	device, found := loops.Resolve(shown["first"])
	if !found || shown["second"] != device.Path || shown["writer"] != st.Device.Path {
		t.Fatalf("pods have %v", shown)
	}
	before := loops.Refreshes(device)
	for range 3 {
		must(t, l.Expand(t.Context(), layertest.Over(1, 2<<20), 0))
	}
	if n := loops.Refreshes(device) - before; n != 1 {
		t.Errorf("one expansion has dropped the readers' cache %d times", n)
	}
	for _, used := range []bool{true, false} {
		must(t, l.Release(func(string) bool { return used }))
		if _, found := loops.Resolve(device.Path); found != used {
			t.Errorf("used: %t, kept: %t", used, found)
		}
	}
}
