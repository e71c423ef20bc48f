package files_test

import (
	"strings"
	"testing"
	"time"

	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
	"github.com/distort-io/distort/modules/csi/internal/node/formatonce/formatoncetest"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper/devmappertest"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem/filesystemtest"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/host/loop/looptest"
	"github.com/distort-io/distort/modules/csi/internal/node/host/luks/lukstest"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/files"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer/layertest"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/mounts"
	"github.com/distort-io/distort/modules/csi/internal/node/staging"
	"github.com/distort-io/distort/modules/csi/internal/request/publishcontext"
)

var must, volume = layertest.Must, layertest.Volume

func TestWhatAFilesystemFailsOf(t *testing.T) {
	const size = 64 << 20
	for name, c := range map[string]struct {
		fault      func(*filesystemtest.Host, string)
		connection uint32
		serves     bool
		want       string
	}{
		"nothing":            {nil, 1, true, ""},
		"another device":     {nil, 2, true, "a device that is gone"},
		"read-only":          {func(h *filesystemtest.Host, path string) { h.Remount(path, "ro") }, 1, true, "read-only after an error"},
		"an aborted journal": {(*filesystemtest.Host).Abort, 1, true, "takes no writes"},
		"no write is tried while the storage is away": {(*filesystemtest.Host).Abort, 1, false, ""},
	} {
		st := layertest.Over(1, size)
		host, recorder := layertest.Filesystems(st), &formatoncetest.Recorder{}
		fs := filesystem.New(host.Options())
		devices := mounts.Devices{
			Initiator: initiator.New(initiator.Options{Sysfs: t.TempDir()}), Mapper: &devmappertest.Mapper{}, Crypt: &lukstest.Host{}, Loops: &looptest.Host{},
		}
		l := files.Local{Formatter: formatonce.New(fs, recorder, time.Now), Mounted: files.Mounted{
			Volume: volume, Filesystems: fs, Mounts: mounts.Finder{Volume: volume, Table: fs, Devices: devices}, Path: t.TempDir(), Stage: staging.Staged, Patience: time.Minute,
			Request: layer.Request{Publish: publishcontext.Context{FilesystemUUID: volume.UID}},
		}}
		if must(t, l.Up(t.Context(), st)); c.fault != nil {
			c.fault(host, l.Path)
		}
		st = layertest.Over(c.connection, size)
		must(t, l.Observe(st))
		l.Ask(t.Context(), st, true, func() bool { return c.serves })
		if !st.AtPath || !strings.Contains(st.Failure, c.want) || c.want == "" && st.Failure != "" {
			t.Errorf("%s: mounted: %t, failure: %q", name, st.AtPath, st.Failure)
		}
	}
}
