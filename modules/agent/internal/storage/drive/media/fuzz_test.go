package media

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
)

func FuzzEverySignatureHasAType(f *testing.F) {
	f.Add(`{"signatures": [{"device": "vdb", "offset": "0x438", "type": "ext4", "uuid": "1", "label": null}]}`)
	f.Fuzz(func(t *testing.T, text string) {
		all, err := parseWipefs([]byte(text))
		if slices.ContainsFunc(all, func(s Signature) bool { return s.Type == "" }) || err == nil && !json.Valid([]byte(text)) {
			t.Errorf("read as %+v", all)
		}
	})
}

// blkid writes a line break in a label as ^J.
func FuzzALabelIsNoOtherField(f *testing.F) {
	f.Add(`a\ TYPE=xfs`)
	f.Fuzz(func(t *testing.T, label string) {
		label = strings.ReplaceAll(label, "\n", "^J")
		if got := parseExport("TYPE=ext4\nLABEL=" + label + "\n"); got != (lowLevel{fsType: "ext4", label: label}) {
			t.Errorf("read as %+v", got)
		}
	})
}
