// Package layertest has what the tests of single layers share.
package layertest

import (
	"context"
	"fmt"
	"testing"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem/filesystemtest"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
)

const uid = "aaaaaaaa-0000-4000-8000-00000000000a"

// Volume is the one under test.
var Volume = layer.Volume{ID: handle.Handle{Kind: handle.VolumeMirror, Name: "pvc-1", UID: uid}.String(), UID: uid}

// Link is one whose device never goes away.
type Link struct{}

// Holding implements layer.Holder.
func (Link) Holding(_ context.Context, _ initiator.Device, do func() error) error { return do() }

// Over is what a link leaves for the next layer. Each connection has another device.
func Over(connection uint32, size int64) *layer.State {
	name := fmt.Sprintf("nvme%dn1", connection)
	d := initiator.Device{Name: name, Path: "/dev/" + name, Number: blockdev.Number{Major: 259, Minor: connection}, Size: size}
	return &layer.State{Device: d, Namespace: d, Blocks: []initiator.Block{{Name: name, Number: d.Number}}}
}

// Filesystems has one blank medium, behind the device of a state.
func Filesystems(st *layer.State) *filesystemtest.Host {
	d := st.Device
	return filesystemtest.New(func(path string) (filesystemtest.Device, bool) {
		return filesystemtest.Device{Medium: uid, Number: d.Number, Size: d.Size}, path == d.Path
	})
}

// Unused is a layer.Shown for a node without pods.
func Unused(string) bool { return false }

// Must ends the test at an error.
func Must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
