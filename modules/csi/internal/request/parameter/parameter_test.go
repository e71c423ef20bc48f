package parameter_test

import (
	"strings"
	"testing"

	"github.com/distort-io/distort/modules/csi/internal/request/parameter"
)

func TestEveryNameFindsItsOwnRow(t *testing.T) {
	for _, p := range parameter.All() {
		for _, name := range append(p.Aliases, p.Name) {
			if found, _ := parameter.Find(name); found.Name != p.Name {
				t.Errorf("%s finds %q, want %s", name, found.Name, p.Name)
			}
		}
		if _, err := p.Canonical("1"); err != nil && p.Type != parameter.Enum {
			t.Errorf("%s of type %q: %v", p.Name, p.Type, err)
		}
	}
}

func TestCanonical(t *testing.T) {
	for _, c := range []struct {
		key, want string
		values    []string
	}{
		{"transport", "tcp", []string{"tcp", "TCP", " tcp\n", "nvme-tcp", "NVMe_TCP"}},
		{"checkFilesystem", "true", []string{"true", "True", "YES", "on", "1", "enabled"}},
		{"check_filesystem", "false", []string{"false", "FALSE", "no", "Off", "0", "disabled"}},
		{"BlockSize", "16384", []string{"16384", "16k", "16K", "16Ki", "16KiB", "16 KB", "16384B"}},
		{"ctrl-loss-tmo", "600", []string{"600", " 600", "600s", "10m", "+600"}},
		{"ctrl-loss-tmo", "-1", []string{"-1", "-1s"}},
		{"compression", "off", []string{"off", "OFF", "false", "none"}},
		{"compression", "zstd-3", []string{"ZSTD-3 "}},
		{"pool", "Tank", []string{" Tank "}},
		{"mkfs-options", "-I 256 -m 0 ", []string{"-I 256 -m 0 ", "-I\t256\n-m 0\n"}},

		{"transport", `want "rdma", "tcp" or "nfs"`, []string{"", "fc", "tcp,rdma"}},
		{"thin-provision", `want "true" or "false"`, []string{"", "ja", "2", "-1"}},
		{"blocksize", "want a size", []string{"", "k", "-16k", "1.5k", "16x", strings.Repeat("9", 30)}},
		{"reconnect-delay", "want a whole number of seconds", []string{"", "1.5", "1500ms", "1,hostnqn=x"}},
		{"queue-size", "want a whole number", []string{"", "64s", "0x40"}},
	} {
		p, known := parameter.Find(c.key)
		if !known {
			t.Fatalf("%s is unknown", c.key)
		}
		for _, value := range c.values {
			got, err := p.Canonical(value)
			if err != nil && !strings.HasPrefix(err.Error(), c.want) || err == nil && got != c.want {
				t.Errorf("%s %q: %q, %v; want %s", c.key, value, got, err, c.want)
			}
			if refused := strings.HasPrefix(c.want, "want "); refused != (err != nil) {
				t.Errorf("%s %q: error %v", c.key, value, err)
			}
		}
	}
}
