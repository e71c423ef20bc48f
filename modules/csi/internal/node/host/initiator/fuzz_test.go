package initiator

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
)

func FuzzPortalsAreReadBack(f *testing.F) {
	f.Add("tcp://10.0.0.1:4420")
	f.Add("rdma://[fd00::1]:4421")
	f.Fuzz(func(t *testing.T, text string) {
		p, err := ParsePortal(text)
		if err != nil {
			return
		}
		again, err := ParsePortal(p.String())
		if shown := parseAddress(p.Transport, fmt.Sprintf("traddr=%s,trsvcid=%d", p.Address, p.Port)); err != nil || again != p || shown != p {
			t.Errorf("%s is read back as %s, %v, and from sysfs as %s", p, again, err, shown)
		}
	})
}

func FuzzParseInstance(f *testing.F) {
	f.Add("instance=3,cntlid=1\n")
	f.Fuzz(func(t *testing.T, text string) {
		if n, err := parseInstance(text); err == nil && (n < 0 || !strings.Contains(text, strconv.Itoa(n))) {
			t.Errorf("read as %d", n)
		}
	})
}
