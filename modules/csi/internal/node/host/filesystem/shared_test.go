package filesystem_test

import (
	"errors"
	"net/netip"
	"path/filepath"
	"strings"
	"testing"

	"github.com/distort-io/distort/modules/api/nodekey"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/share"
)

func TestEachOptionOfASharedVolumeReachesTheMountThatItSuits(t *testing.T) {
	const label = `context="system_u:object_r:container_file_t:s0:c1,c2"`
	for _, c := range []struct {
		fs                      filesystem.Type
		options, server, client string
	}{
		{filesystem.Ext4, "noatime", "noatime", "noatime"},
		{filesystem.Ext4, "discard,nconnect=4,commit=10,vers=4.1", "discard commit=10", "nconnect=4 vers=4.1"},
		{filesystem.XFS, "logbufs=8, NoAC", "logbufs=8", "NoAC"},
		{filesystem.Ext4, "RO", "", "RO"},
		{filesystem.Ext4, label, "", label},
	} {
		options := []string{c.options}
		server, client := strings.Join(filesystem.ServerOptions(options), " "), strings.Join(filesystem.ClientOptions(options), " ")
		if err := filesystem.CheckSharedOptions(c.fs, options); server != c.server || client != c.client || err != nil {
			t.Errorf("%s: the server has %q and clients have %q, %v; want %q and %q", c.options, server, client, err, c.server, c.client)
		}
	}
}

func TestAnOptionThatSuitsNoMountOfASharedVolumeIsRefused(t *testing.T) {
	for _, option := range []string{"soft", "nobarrier", "vers=3", "vers=4.0", "minorversion=0", "addr=10.0.0.2", "bind", "logbufs=8", "context=x", "unknown", "timeo=600", "retrans=2"} {
		if err := filesystem.CheckSharedOptions(filesystem.Ext4, []string{"noatime", option}); !errors.Is(err, filesystem.ErrInvalid) {
			t.Errorf("%s: got %v, want ErrInvalid", option, err)
		}
	}
}

// namedCall also keeps the host name of the mount.
type namedCall struct {
	mountCall
	hostname string
}

func (n *namedCall) AsHost(hostname string, do func() error) error {
	n.hostname = hostname
	return do()
}

func TestAClientMountsUnderItsOwnNameAndKeepsItsExportSecret(t *testing.T) {
	options, err := filesystem.ParseMountOptions(filesystem.NFS, []string{"nconnect=4"})
	must(t, err)
	call, export := &namedCall{}, share.ExportOf(uuid, "attachment", nodekey.Secrets{}).Path
	err = filesystem.New(filesystem.Options{Mounter: call}).
		MountNFS(t.Context(), netip.MustParseAddr("10.0.0.1"), export, filepath.Join(t.TempDir(), "staging"), options.AsClient("client"))
	if !errors.Is(err, errCalled) || strings.Contains(err.Error(), filepath.Base(export)) {
		t.Errorf("got %v, want the error of the mount without the key", err)
	}
	if want := "vers=4.2,hard,addr=10.0.0.1,timeo=50,retrans=0,noresvport,nconnect=4"; call.data != want || call.hostname != "client" {
		t.Errorf("host %q mounts with %q, want %q", call.hostname, call.data, want)
	}
}
