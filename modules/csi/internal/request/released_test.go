package request_test

import (
	"testing"

	"github.com/container-storage-interface/spec/lib/go/csi"

	"github.com/distort-io/distort/modules/csi/internal/request"
)

// TestReleasedRequestsKeepTheirFingerprint: a retry after an upgrade finds its volume. The
// fingerprints were computed by b9cc91e, for 100 MiB.
func TestReleasedRequestsKeepTheirFingerprint(t *testing.T) {
	for _, released := range []struct {
		want  string
		class map[string]string
	}{
		{"23889dc032419bd211019d29383d801dd787508f6bba7d073cde96a48bd7a3ae", map[string]string{}},
		{"b95b56fd23df8a174513955060db6bab0561cfa592af20e9ff410a87d21bb7cb", map[string]string{"transport": "tcp", "csi.storage.k8s.io/fstype": "xfs", "mkfs-options": " -m  inobtcnt=1 ", "check-filesystem": "true", "ctrl-loss-tmo": "-1"}},
		{"80871b4c9cda5ad2fe63dd536c3e8aa4925e436a15c2e1058cfad69b23bf8bb7", map[string]string{"target-backend": "spdk", "volume-manager": "partition", "thin-provision": "true", "rw-ios-per-sec": "2000"}},
		{"d6cbb6787306363654d04d9db895a9b2739a3b1f79cf0feae7b107d179b47e95", map[string]string{"target-backend": "zfs", "pool": "Tank", "blocksize": "8192", "compression": "off", "encryption-secret": "key"}},
		{"0d91383fbb91961fe362deb3f8bb6144dd40c4173e012b7ea1b199ccb3f6168c", map[string]string{"target-backend": "zfs", "transport": "nfs", "nfs-export-cidrs": "fd00::/64, 10.0.0.0/24"}},
	} {
		c, err := request.ParseCreateVolume(valid(func(r *create) {
			r.Parameters, r.CapacityRange = released.class, &csi.CapacityRange{RequiredBytes: 100 << 20}
		}), defaults)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := c.Fingerprint(); err != nil || got != released.want {
			t.Errorf("%q: %s, %v; want %s", released.class, got, err, released.want)
		}
	}
}
