package crypt_test

import (
	"errors"
	"testing"

	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
	"github.com/distort-io/distort/modules/csi/internal/node/formatonce/formatoncetest"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem/filesystemtest"
	"github.com/distort-io/distort/modules/csi/internal/node/host/luks"
	"github.com/distort-io/distort/modules/csi/internal/node/host/luks/lukstest"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/crypt"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer/layertest"
	"github.com/distort-io/distort/modules/csi/internal/request/publishcontext"
)

var must, volume = layertest.Must, layertest.Volume

const size = 64 << 20

func newLayer(t *testing.T, fs *filesystemtest.Host) crypt.Layer {
	secret, err := luks.ParsePassphrases(map[string]string{"passphrase": "correct horse battery staple"})
	must(t, err)
	return crypt.Layer{
		Volume: volume, Request: layer.Request{Passphrases: secret, Publish: publishcontext.Context{Encrypted: true}},
		LUKS:   luks.New(&lukstest.Host{Medium: func(string) string { return volume.UID }}),
		Prober: filesystem.New(fs.Options()), Recorder: &formatoncetest.Recorder{}, Link: layertest.Link{},
	}
}

func TestANewConnectionNeedsTheKeyThatWasKept(t *testing.T) {
	for keepKey, want := range map[bool]error{true: nil, false: luks.ErrPassphrase} {
		first, second := layertest.Over(1, size), layertest.Over(2, size)
		l := newLayer(t, layertest.Filesystems(first))
		must(t, l.Up(t.Context(), first))
		if first.Device.Size != size-luks.HeaderSize {
			t.Errorf("the next layer gets %+v", first.Device)
		}
		must(t, l.Release(t.Context(), second, layertest.Unused, keepKey))
		l.Request.Passphrases = luks.Passphrases{}
		if err := l.Up(t.Context(), second); !errors.Is(err, want) {
			t.Errorf("kept %t: %v", keepKey, err)
		}
	}
}

func TestNoHeaderIsWrittenOverData(t *testing.T) {
	st := layertest.Over(1, size)
	fs := layertest.Filesystems(st)
	fs.Change(volume.UID, func(m *filesystemtest.Medium) { m.Data = map[int64]byte{0: 1} })
	if err := newLayer(t, fs).Up(t.Context(), st); !errors.Is(err, formatonce.ErrRefused) {
		t.Errorf("got %v", err)
	}
}
