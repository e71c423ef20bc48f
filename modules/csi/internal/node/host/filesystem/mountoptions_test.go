package filesystem_test

import (
	"errors"
	"net/netip"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
)

// mountCall keeps the arguments of mount(2), and mounts nothing.
type mountCall struct {
	filesystem.Mounter
	mountinfo string
	flags     uintptr
	data      string
}

var errCalled = errors.New("called")

func (m *mountCall) Mountinfo() (string, error) { return m.mountinfo, nil }

func (m *mountCall) Mount(_, _, _ string, flags uintptr, data string) error {
	m.flags, m.data = flags, data
	return errCalled
}

func mountWith(t *testing.T, call *mountCall, fs filesystem.Type, options []string) {
	t.Helper()
	o, err := filesystem.ParseMountOptions(fs, options)
	must(t, err)
	h, target := filesystem.New(filesystem.Options{Mounter: call}), filepath.Join(t.TempDir(), "staging")
	if fs == filesystem.NFS {
		err = h.MountNFS(t.Context(), netip.MustParseAddr("10.0.0.1"), "/export", target, o)
	} else {
		err = h.MountDevice(t.Context(), disk, func(blockdev.Number) bool { return true }, target, fs, o)
	}
	if !errors.Is(err, errCalled) {
		t.Fatal(err)
	}
}

func TestMountOptionsReachTheKernel(t *testing.T) {
	const server = ",hard,addr=10.0.0.1"
	for _, c := range []struct {
		fs      filesystem.Type
		options []string
		flags   uintptr
		data    string
	}{
		{filesystem.Ext4, []string{"defaults", "_netdev,nofail", "x-systemd.automount", ""}, 0, ""},
		{filesystem.Ext4, []string{"noatime,nodiratime"}, unix.MS_NOATIME | unix.MS_NODIRATIME, ""},
		{filesystem.Ext4, []string{" NoAtime , Commit = 10 ", "data=ordered"}, unix.MS_NOATIME, "commit=10,data=ordered"},
		{filesystem.Ext4, []string{"noatime,nosuid", "relatime,suid"}, unix.MS_RELATIME, ""},
		{filesystem.Ext4, []string{"discard", "nodiscard", "discard"}, 0, "discard,nodiscard,discard"},
		{filesystem.Ext4, []string{"ro", "rw"}, unix.MS_RDONLY, ""},
		{filesystem.Ext4, []string{"usrjquota=Quota.user,jqfmt=vfsv1"}, 0, "usrjquota=Quota.user,jqfmt=vfsv1"},
		{filesystem.XFS, []string{"nouuid,prjquota,allocsize=64M", "logbufs=8"}, 0, "nouuid,prjquota,allocsize=64m,logbufs=8"},
		{filesystem.NFS, []string{"vers=4.1", "nfsvers=4"}, 0, "vers=4.2" + server},
		{filesystem.NFS, nil, 0, "vers=4.2" + server},
		{filesystem.NFS, []string{"nfsvers=4", "hard", "intr", "proto=tcp"}, 0, "vers=4.2" + server},
		{filesystem.NFS, []string{"vers=4.1,rsize=1048576,timeo=600", "nconnect=3", "noatime"}, unix.MS_NOATIME, "vers=4.1" + server + ",rsize=1048576,timeo=600,nconnect=3"},
	} {
		var call mountCall
		mountWith(t, &call, c.fs, c.options)
		if call.flags != c.flags || call.data != c.data {
			t.Errorf("%s %q: flags %#x and %q, want %#x and %q", c.fs, c.options, call.flags, call.data, c.flags, c.data)
		}
	}
}

func TestContextsGoToAKernelWithSELinuxOnly(t *testing.T) {
	const label = "system_u:object_r:container_file_t:s0:c1,c25"
	for _, option := range []string{`context="` + label + `",discard`, "discard,context=" + label} {
		for mountinfo, want := range map[string]string{
			"": "discard",
			"30 22 0:19 / /sys/fs/selinux rw - selinuxfs selinuxfs rw\n": `discard,context="` + label + `"`,
		} {
			call := mountCall{mountinfo: mountinfo}
			mountWith(t, &call, filesystem.Ext4, []string{option})
			if call.data != want {
				t.Errorf("%s: %q, want %q", option, call.data, want)
			}
		}
	}
}

func TestMountOptionsAreRefusedWithTheReason(t *testing.T) {
	for fs, cases := range map[filesystem.Type]map[string][]string{
		filesystem.Ext4: {
			"the driver decides": {"bind", "remount", "loop", "rshared", "X-mount.subdir=a"},
			"another device":     {"journal_path=/dev/sda", "discard,journal_dev=2049"},
			"journal replayed":   {"noload", "norecovery"},
			"loses power":        {"nobarrier", "barrier=0"},
			"the whole node":     {"errors=panic"},
			"ext4(5)":            {"noatme", "logbsize=32k", "commit=", "commit=ten", "ro=1", "ro\x00", "data=ordered\nnoload", "usrjquota=../x", `"discard,noload`},
			"an SELinux context": {"context=x", `context="a:b:c`, `context="a:b:c"d`, `context="a:b:c,journal_path=/x"`},
			"bytes, at most":     {strings.Repeat("discard,", 400)},
		},
		filesystem.XFS: {"another device": {"logdev=/dev/sdb", "rtdev=/dev/sdb"}, "xfs(5)": {"commit=5", "logbufs=9"}},
		filesystem.NFS: {
			"NFS 4.0 to 4.2":  {"nfsvers=3", "vers=5"},
			"mounts are hard": {"soft"},
			"which server":    {"addr=10.0.0.2", "port=111", "mounthost=other"},
			"over TCP":        {"proto=rdma"},
			"sec=sys":         {"sec=krb5"},
			"nfs(5)":          {"nconnect=17", "discard"},
		},
	} {
		for reason, options := range cases {
			for _, option := range options {
				_, err := filesystem.ParseMountOptions(fs, []string{"noatime", option})
				if !errors.Is(err, filesystem.ErrInvalid) || !strings.Contains(err.Error(), reason) {
					t.Errorf("%s %q: %v, want a refusal that says %q", fs, option, err, reason)
				}
			}
		}
	}
}
