package lvm

import (
	"fmt"
	"testing"

	"github.com/distort-io/distort/modules/api/capacity"
)

// A drive that was moved here brings its own metadata.
func FuzzOnlyOurVolumeGroupIsRead(f *testing.F) {
	f.Add(fmt.Appendf(nil, `{"report":[{"vg":[{"vg_name":"ours","vg_extent_size":"%d","pv_count":"1"}],"pv":[{"pe_start":"%d"}],`+
		`"lv":[{"lv_name":"a","lv_uuid":"1"}],"pvseg":[{"pvseg_start":"0","pvseg_size":"2","lv_uuid":"1"},{"pvseg_start":"2","pvseg_size":"9"}]}]}`, capacity.Unit, firstExtent))
	f.Fuzz(func(t *testing.T, text []byte) {
		m, err := parseReport(text, "ours")
		if err != nil {
			return
		}
		if other, err := parseReport(text, "other"); err == nil && len(m.volumes)+len(m.free) > 0 {
			t.Errorf("it is also read as another group: %+v", other)
		}
	})
}
