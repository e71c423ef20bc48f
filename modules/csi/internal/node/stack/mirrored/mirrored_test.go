package mirrored_test

import (
	"context"
	"errors"
	"testing"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper/devmappertest"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer/layertest"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/link"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/mirrored"
)

var must, volume = layertest.Must, layertest.Volume

// mirrors has one that never changes.
type mirrors struct {
	mirrored.Mirrors
	view  mirror.View
	front string
}

func (m mirrors) Observe(handle.Handle) (mirror.View, error)          { return m.view, nil }
func (m mirrors) Front(handle.Handle, string) string                  { return m.front }
func (mirrors) Repair(context.Context, handle.Handle) (string, error) { return "", nil }

var frontName = link.PrefixOf(volume.UID, "holder") + "1"

func withFront(t *testing.T) (mirrored.Layer, func() devmapper.Device) {
	mapper := &devmappertest.Mapper{}
	must(t, errors.Join(mapper.Create(frontName), mapper.Load(frontName, devmapper.Table{Target: devmapper.Gate, Size: 64 << 20})))
	return mirrored.Layer{Volume: volume, Holder: "holder", Front: (&link.Node{Mapper: mapper}).Front(volume)}, func() devmapper.Device {
		all, _ := mapper.List(frontName)
		return all[0]
	}
}

func TestAFrontEndsWithItsMirror(t *testing.T) {
	for ofMirror, works := range map[string]bool{frontName: true, "": false} {
		l, front := withFront(t)
		l.Mirrors = mirrors{front: ofMirror}
		if _, err := l.Repair(t.Context()); err != nil || front().Works() != works {
			t.Errorf("under %q: %+v, %v", ofMirror, front(), err)
		}
	}
}

func TestExpand(t *testing.T) {
	l, front := withFront(t)
	for name, c := range map[string]struct {
		top       devmapper.Device
		encrypted bool
		want      error
	}{
		"it has the size":           {front(), false, nil},
		"the header needs more":     {front(), true, initiator.ErrTooSmall},
		"the mirror is a later one": {devmapper.Device{Name: "later", Table: front().Table}, false, layer.ErrAway},
	} {
		l.Mirrors = mirrors{view: mirror.View{Gate: c.top}}
		st := &layer.State{Encrypted: c.encrypted}
		must(t, l.Observe(st))
		if err := l.Expand(t.Context(), st, front().Size); !errors.Is(err, c.want) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
