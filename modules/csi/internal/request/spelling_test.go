package request_test

import (
	"errors"
	"maps"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/request"
	"github.com/distort-io/distort/modules/csi/internal/request/parameter"
)

type class = map[string]string

func parsed(t *testing.T, c class, capabilities ...*capability) request.CreateVolume {
	t.Helper()
	got, err := request.ParseCreateVolume(valid(func(r *create) {
		r.Parameters = maps.Clone(c)
		if len(capabilities) > 0 {
			r.VolumeCapabilities = capabilities
		}
	}), defaults)
	if err != nil {
		t.Fatalf("%q: %v", c, err)
	}
	return got
}

func TestClassesOfOtherDriversMeanWhatTheySay(t *testing.T) {
	for _, c := range []struct{ typed, canonical class }{
		{class{"fsType": "XFS", "transport": "nvme-tcp"}, class{"csi.storage.k8s.io/fstype": "xfs", "transport": "tcp"}},
		{class{"fsType": "xfs", "csi.storage.k8s.io/fstype": "XFS"}, class{"csi.storage.k8s.io/fstype": "xfs"}},
		{class{"target-backend": "spdk", "volume-manager": "partition", "spdk-core-mask": "0x01"}, class{"target-backend": "spdk"}},
		{class{"spdk-core-mask": "1"}, class{"target-backend": "spdk"}},
		{class{"volume-manager": "lvol"}, class{"target-backend": "spdk"}},
		{
			class{"pool": "tank", "type": "block", "blocksize": "16k", "compression": "ZSTD"},
			class{"target-backend": "zfs", "transport": "tcp", "pool": "tank", "blocksize": "16384", "compression": "zstd"},
		},
		{class{"pool": "tank", "transport": "nvme-rdma"}, class{"target-backend": "zfs", "pool": "tank"}},
		{
			class{"type": "filesystem", "nfsExportCIDRs": "10.0.0.0/24 10.1.0.7,", "nfsExportAccessMode": "RO", "nfsRootSquash": "no"},
			class{"target-backend": "zfs", "transport": "nfs", "nfs-export-cidrs": "10.0.0.0/24,10.1.0.7/32", "nfs-access-mode": "ro", "nfs-root-squash": "false"},
		},
		{class{"transport": "nfs", "fsType": "nfs"}, class{"target-backend": "zfs", "transport": "nfs"}},
	} {
		if diff := cmp.Diff(parsed(t, c.canonical), parsed(t, c.typed), cmpopts.IgnoreUnexported(request.CreateVolume{})); diff != "" {
			t.Errorf("%q: %s", c.typed, diff)
		}
	}
}

// respell writes a parameter in another way that means the same.
func respell(r *rand.Rand, key, value string) (string, string) {
	pick := func(words ...string) string { return words[r.IntN(len(words))] }
	anyCase := func(s string) string {
		return strings.Map(func(c rune) rune { return []rune(pick(string(c), strings.ToUpper(string(c))))[0] }, s)
	}
	p, _ := parameter.Find(key)
	key = anyCase(strings.ReplaceAll(pick(append(p.Aliases, key)...), "-", pick("-", "_", "")))
	for _, group := range p.Values {
		if group[0] == value {
			value = pick(group...)
			break
		}
	}
	switch p.Type {
	case parameter.Arguments:
		return key, value
	case parameter.Boolean:
		value = map[string]string{"true": pick("true", "yes", "on", "1"), "false": pick("false", "no", "off", "0")}[value]
	case parameter.Seconds:
		value += pick("", "s")
	}
	if p.Type != parameter.Text {
		value = anyCase(value)
	}
	return pick("", " ") + key + pick("", " "), pick("", " ") + value + pick("", " ", "\n")
}

func TestRespellingNeverChangesTheResult(t *testing.T) {
	unused := map[string]bool{}
	for _, key := range request.ParameterKeys() {
		unused[key] = true
	}
	r := rand.New(rand.NewPCG(1, 2))
	for _, c := range []class{
		{
			"target-backend": "kernel", "volume-manager": "partition", "transport": "tcp", "csi.storage.k8s.io/fstype": "xfs", "allow-multi-writer": "true",
			"mkfs-options": "-m reflink=0", "check-filesystem": "true", "ctrl-loss-tmo": "600", "reconnect-delay": "2", "keep-alive-tmo": "5",
			"fast-io-fail-tmo": "-1", "nr-io-queues": "4", "queue-size": "64", "authentication": "required", "tls": "true", "encrypted": "true",
		},
		{
			"target-backend": "spdk", "volume-manager": "lvol", "spdk-core-mask": "0x1", "thin-provision": "true",
			"rw-ios-per-sec": "2000", "rw-mbytes-per-sec": "10", "r-mbytes-per-sec": "5", "w-mbytes-per-sec": "6",
		},
		{
			"node-selector": "Zone in (A)", "drive-selector": "tier=fast", "spread": "required", "spread-by-label": "App", "failure-domain": "Rack",
			"move-to-expand":         "true",
			"keep-together-by-label": "a,b", "prefer-pod-node": "true",
		},
		{"replicas": "3", "min-current-replicas": "2", "follow-pod-after": "120", "replace-replica-after": "120", "r-ios-per-sec": "20", "w-ios-per-sec": "30"},
		{"pool": "Tank", "type": "block", "transport": "rdma", "blocksize": "8192", "compression": "off", "encryption-secret": "key"},
		{"type": "filesystem", "transport": "nfs", "nfs-export-cidrs": "fd00::/64", "recordsize": "16384", "nfs-access-mode": "ro", "nfs-root-squash": "false"},
	} {
		want := parsed(t, c)
		for range 50 {
			typed := class{}
			for key, value := range c {
				delete(unused, key)
				key, value = respell(r, key, value)
				typed[key] = value
			}
			if diff := cmp.Diff(want, parsed(t, typed), cmpopts.IgnoreUnexported(want)); diff != "" {
				t.Fatalf("%q: %s", typed, diff)
			}
		}
	}
	if len(unused) > 0 {
		t.Errorf("no class has %v", unused)
	}
}

func TestAccessModesTogether(t *testing.T) {
	nfs := class{"transport": "nfs"}
	for _, c := range []struct {
		class class
		all   []*capability
	}{
		{nfs, []*capability{mount(multiWriter, "nfs"), mount(writers, "nfs")}},
		{nfs, []*capability{mount(writers, "ext4"), mount(readers, "ext4"), mount(multiWriter, "ext4")}},
		{class{"allow-multi-writer": "true"}, []*capability{block(writers), block(writer)}},
	} {
		if got := parsed(t, c.class, c.all...).Access.Mode; got != v1alpha1.ReadWriteMany {
			t.Errorf("%v: %s, want ReadWriteMany", c.all, got)
		}
	}
}

func TestXFSIsRoundedUpWithinTheLimit(t *testing.T) {
	const mib = 1 << 20
	for _, c := range []struct{ required, limit, want int64 }{{100 * mib, 0, 300 * mib}, {1, 300 * mib, 300 * mib}, {301 * mib, 0, 304 * mib}, {100 * mib, 299 * mib, 0}} {
		got, err := request.ParseCreateVolume(valid(func(r *create) {
			r.VolumeCapabilities, r.CapacityRange = []*capability{mount(writer, "xfs")}, &csi.CapacityRange{RequiredBytes: c.required, LimitBytes: c.limit}
		}), defaults)
		if got.Size != c.want || (c.want == 0) != errors.Is(err, request.ErrOutOfRange) {
			t.Errorf("%+v: %d, %v", c, got.Size, err)
		}
	}
}

func TestParametersHaveLimits(t *testing.T) {
	many := class{}
	for i := range 513 {
		many[strconv.Itoa(i)] = ""
	}
	for says, c := range map[string]class{
		"513 parameters: at most 512":           many,
		"has a key of 1048576 bytes":            {strings.Repeat("k", 1<<20): ""},
		"a value of 8193: at most 256 and 8192": {"mkfs-options": strings.Repeat(" ", 8193)},
	} {
		_, err := request.ParseCreateVolume(valid(func(r *create) { r.Parameters = c }), defaults)
		if !errors.Is(err, request.ErrInvalid) || !strings.Contains(err.Error(), says) || len(err.Error()) > 300 {
			t.Errorf("got %.400v, want %q", err, says)
		}
	}
}
